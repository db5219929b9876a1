#include "libha/features/migration/migration_audit.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/container_hash/hash.hpp>
#include <chrono>
#include <string>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/features/migration/migration_targets.hpp"
#include "libha/features/migration/migration_terms.hpp"

namespace wardom::daemon {
namespace {

// After a change: a recovery or a migration has the hosts to itself.
constexpr Duration kAuditDelay = std::chrono::seconds{5};
constexpr Duration kAuditInterval = std::chrono::minutes{5};
constexpr Duration kStuckAuditInterval = std::chrono::seconds{20};
constexpr std::size_t kAuditBatch = 16;
constexpr std::size_t kAuditedTargets = 4;  // of one guest
constexpr std::size_t kMostExplainedHosts = 3;

std::size_t digest_of_hosts(const core::Member& member, Instant now) {
  std::size_t digest = 0;
  for (const auto& host : member.hosts(now)) {
    const auto& maintenance = member.maintenance(host.host);
    const auto& beat = member.evidence().of(host.host).beats.newest;
    boost::hash_combine(digest, host.judged.state);
    boost::hash_combine(digest, maintenance && maintenance->on);
    boost::hash_combine(digest, beat && beat->hypervisor_ok);
  }
  return digest;
}

std::size_t digest_of_guest(const GuestEntry& guest, std::size_t digest) {
  boost::hash_combine(digest, guest.xml.size());
  boost::hash_combine(digest, guest.needs);
  boost::hash_combine(digest, guest.rules.apart);
  boost::hash_combine(digest, guest.rules.apart_soft);
  boost::hash_combine(digest, guest.rules.apart_by);
  boost::hash_combine(digest, guest.rules.labels);
  for (const HostId host : guest.rules.avoid) boost::hash_combine(digest, host.value);
  return digest;
}

bool is_audited(const core::Member& member, const GuestEntry& guest) {
  const auto* seen = member.seen_here(guest.guest);
  return guest.phase == GuestPhase::holding && !guest.parting && seen != nullptr &&
         seen->running == core::Running::yes;
}

const GuestEntry* own_entry(const core::Member& member, GuestId guest) {
  const auto& entries = member.own_table().guests;
  const auto found = std::ranges::find(entries, guest, &GuestEntry::guest);
  return found == entries.end() ? nullptr : &*found;
}

// nullopt: the other hosts are only down or in maintenance, which `status` says already.
std::optional<preflight::Finding> no_way_out(std::vector<ExcludedHost> excluded) {
  const auto away = std::ranges::stable_partition(excluded, [](const ExcludedHost& one) {
    return one.finding.id != "target-maintenance" && one.finding.id != "target-down";
  });
  if (!excluded.empty() && away.size() == excluded.size()) return std::nullopt;
  preflight::Finding finding{"no-target", "", ""};
  for (std::size_t i = 0; i < excluded.size() && i < kMostExplainedHosts; ++i)
    finding.why += (i == 0 ? "" : "; ") + excluded[i].finding.why;
  if (excluded.size() > kMostExplainedHosts)
    finding.why += "; so with " + std::to_string(excluded.size() - kMostExplainedHosts) + " more";
  if (!excluded.empty()) finding.fix = excluded.front().finding.fix;
  return finding;
}

}  // namespace

// While the pool's thread works on it, the loop's thread leaves it alone.
struct MigrationAudit::Batch {
  struct Guest {
    preflight::GuestFacts facts;
    RankedTargets ranked{};  // the targets that have not been asked yet
    bool can_leave{false};
  };
  std::vector<Guest> guests;
  std::map<HostId, preflight::Target> libvirts;

  // Each host once, about all guests that still lack a target.
  void ask_targets(std::chrono::milliseconds timeout) {
    for (auto& first : guests)
      while (!first.can_leave && !first.ranked.targets.empty())
        ask(first.ranked.targets.front().host, timeout);
  }

  void ask(HostId host, std::chrono::milliseconds timeout) {
    std::vector<Guest*> asking;
    std::vector<preflight::GuestFacts> facts;
    for (auto& guest : guests)
      if (!guest.can_leave && std::erase_if(guest.ranked.targets, [&](const PlannedTarget& one) {
                                return one.host == host;
                              }) != 0) {
        asking.push_back(&guest);
        facts.push_back(guest.facts);
      }
    const auto& target = libvirts.at(host);
    const auto answers = preflight::look_at_target(target, facts, timeout);
    for (std::size_t i = 0; i < asking.size(); ++i) {
      asking[i]->can_leave = answers[i].refusals.empty();
      if (!asking[i]->can_leave)
        asking[i]->ranked.excluded.push_back({target.name, answers[i].refusals.front()});
    }
  }
};

MigrationAudit::MigrationAudit(boost::asio::io_context& io, SightSource sight, needs::Site site)
    : io_(io), sight_(std::move(sight)), site_(std::move(site)) {}

void MigrationAudit::every_second(const core::Member& member, Instant now) {
  const bool looks =
      member.ready() && member.hypervisor_answers() && member.evidence().members().size() > 1;
  auto known = std::exchange(guests_, {});
  std::vector<GuestId> due;
  const auto hosts = looks ? digest_of_hosts(member, now) : 0;
  for (const auto& guest : member.own_table().guests) {
    if (!looks || !is_audited(member, guest)) continue;
    auto& audited = guests_[guest.guest] = std::move(known[guest.guest]);
    if (const auto digest = digest_of_guest(guest, hosts); digest != audited.digest) {
      audited.digest = digest;
      audited.due = now + kAuditDelay;
      audited.obstacle.reset();
    }
    if (now >= audited.due && !guest.hand_over && due.size() < kAuditBatch)
      due.push_back(guest.guest);
  }
  write_notes(member);
  if (!busy_ && !due.empty()) begin(sight_(), due);
}

void MigrationAudit::begin(const Sight& sight, const std::vector<GuestId>& guests) {
  std::vector<preflight::GuestQuestion> questions;
  for (const auto& guest : guests) {
    guests_.at(guest).due = sight.loop.now().at + kAuditInterval;
    questions.push_back(question_about(sight, *own_entry(sight.loop.member(), guest)));
    questions.back().lasting_only = true;
  }
  busy_ = true;
  boost::asio::post(pool_, [this, questions] {
    const auto batch = std::make_shared<Batch>();
    for (auto& facts : preflight::look_at_guests(site_, questions))
      batch->guests.push_back({std::move(facts)});
    boost::asio::post(io_, [this, batch] { rank(batch); });
  });
}

void MigrationAudit::rank(const std::shared_ptr<Batch>& batch) {
  const auto sight = sight_();
  for (auto& guest : batch->guests) {
    const auto* entry = own_entry(sight.loop.member(), guest.facts.guest);
    if (entry == nullptr) continue;
    MigrationPlan terms{entry->name, sight.self.name};
    settle_terms(sight, *entry, {entry->guest}, terms);
    guest.facts.findings.add(terms.findings);
    if (!guest.facts.findings.refusals.empty()) continue;
    guest.ranked = rank_targets(sight, *entry, guest.facts, kAuditedTargets);
    for (const auto& target : guest.ranked.targets)
      batch->libvirts.try_emplace(target.host, libvirt_of(sight, target.host, false));
  }
  boost::asio::post(pool_, [this, batch] {
    batch->ask_targets(site_.timeout);
    boost::asio::post(io_, [this, batch] { conclude(*batch); });
  });
}

void MigrationAudit::conclude(const Batch& batch) {
  busy_ = false;
  const auto sight = sight_();
  for (const auto& guest : batch.guests) {
    const auto found = guests_.find(guest.facts.guest);
    if (found == guests_.end()) continue;
    auto& audited = found->second;
    const auto& refusals = guest.facts.findings.refusals;
    audited.obstacle.reset();
    if (guest.can_leave) continue;
    audited.obstacle =
        refusals.empty() ? no_way_out(guest.ranked.excluded) : std::optional(refusals.front());
    // What is wrong with the guest itself changes with its definition.
    if (refusals.empty() || refusals.front().id != "local-disk")
      audited.due = std::min(audited.due, sight.loop.now().at + kStuckAuditInterval);
  }
  write_notes(sight.loop.member());
}

// One note for all guests that have the same obstacle.
void MigrationAudit::write_notes(const core::Member& member) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> names;
  for (const auto& [guest, audited] : guests_)
    if (const auto* entry = audited.obstacle ? own_entry(member, guest) : nullptr)
      names[{audited.obstacle->why, audited.obstacle->fix}].push_back(entry->name);
  notes_.clear();
  for (auto& [obstacle, guests] : names) {
    std::ranges::sort(guests);
    notes_.push_back(
        {"guest-could-not-migrate"_problem,
         core::about_guests(guests),
         {{"why", core::Phrase{obstacle.first}}, {"remedy", core::Phrase{obstacle.second}}}});
  }
}

}  // namespace wardom::daemon
