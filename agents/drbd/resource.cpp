#include "agents/drbd/resource.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "libha/adapters/drbd/config.hpp"
#include "libha/base/proc/own_address.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::drbd {
namespace {

using core::ReplicaDisk;
using core::ResourceRole;

constexpr Duration kRetryPause = std::chrono::seconds{1};
constexpr Duration kAdjustPause = std::chrono::seconds{5};
// DRBD gives a connection up if both sides are primary, or only one allows that. Both can happen
// when the link fails during a migration.
constexpr int kReconnects = 3;
// DRBD does not call its handler again if that was killed, or could not be started.
constexpr Duration kHandlerEndsWithin = std::chrono::seconds{15};
// `adjust` does nothing while the replication address is missing, as it may be without a carrier.
constexpr std::array kLocalSteps{"new-resource", "new-minor", "attach"};
constexpr Duration kRateWindow = std::chrono::minutes{1};

bool is_marked(const std::filesystem::path& mark) {
  std::error_code absent;
  return std::filesystem::exists(mark, absent);
}

}  // namespace

Resource::Resource(const std::string& name, const MarkFolders& folders)
    : name_(name),
      was_up_(folders.this_boot / (name + ".was-up")),
      missed_writes_(folders.lasting / (name + ".missed-writes")),
      must_outdate_(is_marked(missed_writes_)) {}

void Resource::on_look(const api::DrbdConfig& config, const Running& running,
                       const Options* options, Instant now) {
  report_.config = config;
  report_.status = running.status;
  const auto& status = report_.status;
  // Its options come with its disk.
  if (options != nullptr && status.up && !status.detached) add_faults(*options, report_.config);
  report_.two_primaries = options != nullptr && options->two_primaries;
  if (report_.two_primaries)
    reconnects_left_ = kReconnects;
  else if (status.connected)
    reconnects_left_ = 0;
  if (!running.awaits_fencing || !status.primary || status.connected)
    awaits_fencing_since_.reset();
  else if (!awaits_fencing_since_)
    awaits_fencing_since_ = now;
  // Or wardomd might call both copies current again, and the command end a later freeze.
  if (running_ == kResumeIo) report_.status.replicates = false;
  if (status.up && !status.stands_alone && !status.detached && !is_marked(was_up_))
    std::ignore = proc::replace_file(was_up_, "");
  follow_address();
  follow_missed_writes();
  estimate_resync(running.out_of_sync_kib, now);
}

// DRBD stops connecting when it cannot listen, as after a direct cable has lost its carrier.
void Resource::follow_address() {
  if (!report_.status.stands_alone)
    address_ = Address::kept;
  else if (!proc::can_listen_on(report_.config.address))
    address_ = Address::lost;
  else if (address_ == Address::lost)
    address_ = Address::back;
}

void Resource::follow_missed_writes() {
  auto& status = report_.status;
  if (!status.up) return;
  if (status.detached) {
    must_outdate_ = must_outdate_ || (status.connected && (status.primary || status.peer_primary) &&
                                      status.peer_disk == ReplicaDisk::up_to_date);
    if (must_outdate_ && !is_marked(missed_writes_))
      std::ignore = proc::replace_file(missed_writes_, "", proc::Flush::all);
    return;
  }
  if (!must_outdate_) return;
  if (status.disk == ReplicaDisk::outdated || status.resyncs || status.replicates) {
    std::error_code absent;
    std::filesystem::remove(missed_writes_, absent);
    must_outdate_ = false;
  } else {
    status.disk = std::min(status.disk, ReplicaDisk::outdated);
  }
}

// DRBD 8.4 tells its own estimate only to people.
void Resource::estimate_resync(std::uint64_t left_kib, Instant now) {
  report_.resync_left_ms.reset();
  if (!report_.status.resyncs) return progress_.clear();
  std::erase_if(progress_, [&](const Progress& one) { return now - one.at > kRateWindow; });
  progress_.push_back({now, left_kib});
  const auto& first = progress_.front();
  if (first.left_kib <= left_kib) return;
  const auto share = static_cast<double>(left_kib) / static_cast<double>(first.left_kib - left_kib);
  const auto left_ms = share * static_cast<double>(whole_ms(now - first.at));
  report_.resync_left_ms = api::Milliseconds{
      static_cast<std::int64_t>(std::min(left_ms, static_cast<double>(365 * api::kDayMs)))};
}

bool Resource::outlasts_handler(Instant now) const {
  return awaits_fencing_since_ && now - *awaits_fencing_since_ >= kHandlerEndsWithin &&
         has_wardoms_handler(report_.config);
}

std::vector<std::string> Resource::choose(const core::ResourceOrder& order, Instant now) const {
  const auto& status = report_.status;
  const bool comes_up = order.up && !is_marked(was_up_);
  if (comes_up && local_steps_left_ > 0)
    return {kLocalSteps.at(kLocalSteps.size() - local_steps_left_), name_};
  const bool may_adjust = comes_up && now >= adjust_at_;
  // Unlike `up`, it also completes what an earlier attempt has begun.
  if (may_adjust && (!status.up || (!is_adjusted_ && status.detached))) return {"adjust", name_};
  if (!status.up) return {};
  if (order.role == ResourceRole::secondary && status.primary) return {"secondary", name_};
  if (outlasts_handler(now)) return {kResumeIo, name_};
  if (must_outdate_ && !status.detached && !status.connected && !status.primary)
    return {"outdate", name_};
  // A change reaches the peer too, so a secondary leaves the end of a migration to the primary.
  // Without a connection both end it, since DRBD connects only if they agree.
  const bool wants_two = order.two_primaries && status.connected;
  if (wants_two != report_.two_primaries) {
    if (!wants_two && status.connected && status.peer_primary) return {};
    return {"net-options", wants_two ? "--allow-two-primaries=yes" : "--allow-two-primaries=no",
            name_};
  }
  if (order.two_primaries && !status.connected) return {};
  if (order.role == ResourceRole::primary && !status.primary) return {"primary", name_};
  if (order.role == ResourceRole::forced_primary && !status.primary)
    return {"primary", "--force", name_};
  if (may_adjust && !is_adjusted_) return {"adjust", name_};
  // With its address, it would have gone on connecting whatever the order.
  const bool was_cut_off = address_ == Address::back && is_marked(was_up_);
  if (status.stands_alone && (reconnects_left_ > 0 || was_cut_off)) return {"connect", name_};
  return {};
}

std::vector<std::string> Resource::next_command(const core::ResourceOrder& order, Instant now) {
  if (order.two_primaries) reconnects_left_ = kReconnects;
  return begin(choose(order, now), now);
}

std::vector<std::string> Resource::next_command_without_order(Instant now) {
  return outlasts_handler(now) ? begin({kResumeIo, name_}, now) : begin({}, now);
}

std::vector<std::string> Resource::begin(std::vector<std::string> words, Instant now) {
  if (words.empty()) report_.error.clear();
  if (words.empty() || now < retry_at_) return {};
  running_ = words.front();
  if (running_ == "connect") --reconnects_left_;
  return words;
}

void Resource::on_command_done(std::string error, Instant now) {
  const auto verb = std::exchange(running_, {});
  if (verb == "adjust") {
    is_adjusted_ = error.empty();
    adjust_at_ = now + kAdjustPause;
    const bool lacks_disk = !report_.status.up || report_.status.detached;
    if (!is_adjusted_ && lacks_disk) local_steps_left_ = kLocalSteps.size();
  }
  if ((verb == "connect" || verb == "adjust") && error.empty()) address_ = Address::kept;
  if (std::ranges::contains(kLocalSteps, verb)) --local_steps_left_;
  // A promotion that finds the peer dead may use up DRBD's own attempts, and then succeeds at once.
  if (!error.empty() && !report_.error.empty()) retry_at_ = now + kRetryPause;
  report_.error = std::move(error);
}

}  // namespace wardom::drbd
