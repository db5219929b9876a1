#include "libha/features/domains/site/reader.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libha/wire/layout.hpp"

namespace wardom::site {
namespace {

// Bounds the memory that payloads take at a time.
constexpr std::size_t kCellsPerRead = 384;

bool is_unreadable(const wire::CellView& view) {
  return view.state == wire::ExtentState::unreadable;
}

}  // namespace

LockSeen TracedDomain::lock() const {
  LockSeen seen;
  for (const auto& host : hosts)
    if (const auto& ballot = host.trace.ballot(); ballot.state != wire::ExtentState::empty)
      seen.add(ballot.record, false);
  return seen;
}

// One of a host that has changed its domain is of another lock.
const Decision* TracedDomain::newest_decision() const {
  const Decision* newest = nullptr;
  for (const auto& host : hosts)
    if (const auto& decision = host.trace.decision().record;
        decision && (decision->domain == config->id || decision->domain == DomainId{}) &&
        (newest == nullptr || decision->version > newest->version))
      newest = &*decision;
  return newest;
}

Reader::Reader(const Config& config, Clock clock) : clock_(std::move(clock)) {
  for (const auto& domain : config.domains) {
    domains_.push_back({&domain});
    for (const auto* host : config.members(domain.id)) domains_.back().hosts.push_back({host});
  }
}

void Reader::follow_geometry(const CellSource& source) {
  if (std::exchange(geometry_, source.geometry()) == geometry_) return;
  for (auto& domain : domains_)
    for (auto& host : domain.hosts) host.trace = {};
  interrupt();
}

Result<void> Reader::read_records(CellSource& source) {
  follow_geometry(source);
  interrupt();
  if (auto done = read_due(source); !done) return done;
  for (auto& domain : domains_)
    if (auto done = read_removed(source, domain); !done) return done;
  return success();
}

Result<void> Reader::read_removed(CellSource& source, TracedDomain& domain) {
  auto& removed = domain.removed;
  removed.clear();
  const auto lock = domain.lock();
  for (const auto& one : lock.highest.value.directory) removed[one.host];
  if (const auto* decision = domain.newest_decision())
    for (const auto& one : decision->retirements)
      if (one.keeps_records()) removed[one.host];
  for (const auto& host : domain.hosts) removed.erase(host.config->id);
  for (auto& [host, trace] : removed) {
    const auto views = source.read(std::vector{wire::table_cell(host)});
    if (!views) return views.error();
    trace.take_table(views.value().front(), packer_);
  }
  return success();
}

Result<void> Reader::look(CellSource& source) {
  follow_geometry(source);
  const auto all = places_where([](const Place& /*place*/) { return true; });
  if (auto done = read(source, Region::slot, all); !done) return done;
  if (auto done = read_deciders(source); !done) return done;
  choose_due();
  return read_due(source);
}

Result<void> Reader::check(CellSource& source) {
  return read(source, Region::slot, places_where([](const Place& place) {
                return place.host->trace.pulse() == Pulse::checking;
              }));
}

void Reader::interrupt() {
  ++revision_;
  for (auto& domain : domains_) {
    domain.looks_due = 1;
    for (auto& host : domain.hosts) host.trace.interrupt();
  }
}

Instant Reader::oldest_reading() const {
  auto oldest = clock_();
  for (const auto& domain : domains_) oldest = std::min(oldest, domain.read_whole);
  return oldest;
}

// Leaves out the hosts for which the volume has no cells.
Reader::Places Reader::places_where(const std::function<bool(const Place&)>& wanted) {
  Places places;
  for (auto& domain : domains_)
    for (auto& host : domain.hosts)
      if (const Place place{&domain, &host}; host.config->id.value <= geometry_.hosts &&
                                             domain.config->id.value <= geometry_.domains &&
                                             wanted(place))
        places.push_back(place);
  return places;
}

void Reader::choose_due() {
  std::vector<TracedDomain*> calm;
  for (auto& domain : domains_)
    if (domain.looks_due == 0) calm.push_back(&domain);
  std::ranges::stable_sort(calm, {}, &TracedDomain::read_whole);
  std::size_t hosts = 0;
  for (auto* domain : calm) {
    hosts += domain->hosts.size();
    if (hosts > kHostsPerLook) break;
    domain->looks_due = 1;
  }
}

// Verdicts, assignments and a release of the lock show there first.
Result<void> Reader::read_deciders(CellSource& source) {
  Places owners;
  for (auto& domain : domains_) {
    if (domain.looks_due > 0) continue;
    const auto owner = domain.lock().highest.value.owner.host;
    for (auto& host : domain.hosts)
      if (host.config->id == owner) owners.push_back({&domain, &host});
  }
  return read(source, Region::decision, owners);
}

Result<void> Reader::read_due(CellSource& source) {
  const auto began = clock_();
  const auto due = places_where([](const Place& place) { return place.domain->looks_due > 0; });
  if (auto done = read(source, Region::ballot, due); !done) return done;
  auto balloted = due;  // no other host has ever decided
  std::erase_if(balloted, [](const Place& place) {
    return place.host->trace.ballot().state == wire::ExtentState::empty;
  });
  if (auto done = read(source, Region::decision, balloted); !done) return done;
  if (auto done = read(source, Region::table, due); !done) return done;
  for (auto& domain : domains_) {
    if (domain.looks_due == 0) continue;
    --domain.looks_due;
    domain.read_whole = began;
  }
  return success();
}

Result<void> Reader::read(CellSource& source, Region region, std::span<const Place> places) {
  while (!places.empty()) {
    const auto part = places.first(std::min(kCellsPerRead, places.size()));
    places = places.subspan(part.size());
    std::vector<Cell> cells;
    for (const auto& [domain, host] : part)
      cells.push_back(region == Region::ballot
                          ? wire::ballot_cell(geometry_, domain->config->id, host->config->id)
                          : Cell{region, host->config->id.value});
    const auto began = clock_();
    const auto views = source.read(cells);
    if (!views) return views.error();
    // One cell alone may lie on a bad sector.
    if (part.size() > 1 && std::ranges::all_of(views.value(), is_unreadable))
      return failure(views.value().front().error);
    const HostTrace::Reading reading{began, clock_()};
    for (std::size_t i = 0; i < part.size(); ++i) {
      auto& trace = part[i].host->trace;
      const bool known = trace.pulse() != Pulse::checking && trace.pulse() != Pulse::never;
      if (!take(trace, views.value()[i], reading)) continue;
      ++revision_;
      if (known && trace.pulse() != Pulse::checking) part[i].domain->looks_due = kLooksAfterChange;
    }
  }
  return success();
}

bool Reader::take(HostTrace& trace, const wire::CellView& view, HostTrace::Reading reading) {
  // Three of the longest heartbeat intervals that this T_F allows.
  const Duration window = std::chrono::milliseconds{geometry_.t_f_ms} * 3 / 8;
  if (view.cell.region == Region::slot) return trace.take_slot(view, reading, window);
  if (view.cell.region == Region::ballot) return trace.take_ballot(view);
  if (view.cell.region == Region::decision) return trace.take_decision(view);
  return trace.take_table(view, packer_);
}

}  // namespace wardom::site
