#include "libha/admin/push/step.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <system_error>
#include <thread>
#include <tuple>
#include <utility>

#include "libha/admin/push/domain_state.hpp"
#include "libha/admin/push/local_host.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/changed_tables.hpp"
#include "libha/config/install_file.hpp"
#include "libha/config/rollout_lock.hpp"

namespace wardom::push {
namespace {

using StepClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kLookInterval{200};
// After so long the pushing host is told why, and asks again.
constexpr std::chrono::seconds kWaitInOneStep{3};
// For so long a restarted host must stay healthy, or cut off, before that is believed.
constexpr std::chrono::seconds kSettleTime{1};

constexpr unsigned kPublicMode = 0644;
constexpr unsigned kKeptMode = 0777;

Result<void> install_named(const NamedFile& file) {
  return file.secret ? install_secret(file.path, file.content)
                     : install_file(file.path, file.content, kPublicMode);
}

// Error: why the domain does not bear a restart now.
Result<DomainState> await_calm(const Config& config, const Exceptions& exceptions) {
  const auto deadline = StepClock::now() + kWaitInOneStep;
  for (;; std::this_thread::sleep_for(kLookInterval)) {
    auto state = read_domain_state(true);
    const auto why = state ? why_wait(state.value(), config, exceptions) : state.error().message;
    if (why.empty()) return state;
    if (StepClock::now() >= deadline) return failure(why);
  }
}

// Carries out a host's plan, and takes it back if the host does not return.
class Update {
 public:
  Update(const Request& request, const Config& config, const HostPlan& plan,
         std::optional<DomainState> before)
      : request_(request), config_(config), plan_(plan), before_(std::move(before)) {}

  std::pair<Outcome, std::string> run() {
    remember_old_files();
    if (const auto kept = keep_old_files(); !kept) return {Outcome::refused, kept.error().message};
    if (before_ && !host_missing_for_quorum(before_->status, corosync_ring()).empty())
      vote_limit_ = vote_timeout() / 2;
    auto done = write_new_files();
    if (done) done = restart(plan_.restarts, request_.payload.text);
    if (done) return {Outcome::done, {}};
    const auto undone = undo();
    if (undone) return {Outcome::rolled_back, done.error().message + rejected_note_};
    return {Outcome::failed, done.error().message +
                                 "; with the old file: " + undone.error().message + rejected_note_};
  }

 private:
  Duration timeout() const { return std::chrono::seconds{request_.payload.timeout_s}; }
  Duration within_vote_limit(Duration limit) const {
    return std::min(limit, vote_limit_.value_or(limit));
  }
  Result<void> keep(const std::string& path, const std::string& content) const {
    if (const auto kept = keep_dated_copy(path, content, request_.payload.stamp); !kept)
      return kept.error();
    return success();
  }
  bool writes(const std::string& path) const { return std::ranges::contains(plan_.writes, path); }

  // If wardom.toml was edited in place, only the daemons still have the old one.
  void remember_old_files() {
    for (const auto& file : request_.payload.files)
      if (auto old = writes(file.path) ? content_of(file.path) : std::nullopt)
        old_files_.push_back({file.path, file.secret, std::move(*old)});
    const auto on_disk = content_of(kDefaultConfigFile);
    if (plan_.running) old_text_ = content_of(running_copy(kDaemonUnit));
    if (!old_text_ && writes(kDefaultConfigFile)) old_text_ = on_disk;
    if (!old_text_ && plan_.running) old_text_ = content_of(running_copy(kKeeperUnit));
    edited_in_place_ = on_disk && input::toml_source(*on_disk).text == request_.payload.text;
    std::error_code ignored;
    old_time_ = std::filesystem::last_write_time(
        edited_in_place_ ? running_copy(kDaemonUnit) : kDefaultConfigFile, ignored);
    kept_text_ = edited_in_place_ ? old_text_ : on_disk;
  }

  Result<void> keep_old_files() const {
    for (const auto& file : old_files_)
      if (auto kept = keep(file.path, file.content); !kept) return kept;
    if (!kept_text_ || *kept_text_ == request_.payload.text) return success();
    return keep(kDefaultConfigFile, *kept_text_);
  }

  // wardom.toml last: it never names a file that is not there yet.
  Result<void> write_new_files() const {
    for (const auto& file : request_.payload.files)
      if (writes(file.path))
        if (auto written = install_named(file); !written) return written;
    if (!writes(kDefaultConfigFile)) return success();
    return install_file(kDefaultConfigFile, request_.payload.text,
                        facts_of(kDefaultConfigFile) ? kKeptMode : request_.payload.mode);
  }

  Result<void> restart(const std::vector<std::string>& units, const std::string& text) {
    for (const auto& unit : units) {
      restarted_.push_back(unit);
      restarted_at_ = StepClock::now();
      const auto limit = unit == kHealthUnit ? timeout() : within_vote_limit(timeout());
      if (auto started = restart_unit(unit, limit); !started) return started;
      if (unit == kKeeperUnit)
        if (auto joined = await_keeper(text); !joined) return joined;
    }
    return units.empty() || !before_ ? success() : await_health(text);
  }

  // With a volume that it cannot open, the old file must be back before guests are killed at
  // 3/4 T_F.
  Result<void> await_keeper(const std::string& text) const {
    const auto old = parse_config(old_text_.value_or(""), "");
    const bool other_volume =
        old && old.value().volume.path != config_.volume.path && text == request_.payload.text;
    const auto limit = within_vote_limit(other_volume ? config_.timing.feed_window / 3 : timeout());
    for (const auto deadline = StepClock::now() + limit;
         content_of(running_copy(kKeeperUnit)) != text; std::this_thread::sleep_for(kLookInterval))
      if (StepClock::now() >= deadline)
        return failure("wardom-keeper has not joined the state volume within " + to_text(limit));
    return success();
  }

  Result<void> await_health(const std::string& text) const {
    const auto copy = running_copy(kDaemonUnit);
    const auto deadline = StepClock::now() + timeout();
    auto last_unhealthy = StepClock::now();
    auto last_connected = last_unhealthy;
    std::filesystem::file_time_type started;
    std::string why = "wardomd keeps restarting";
    for (;; std::this_thread::sleep_for(kLookInterval)) {
      const auto state = read_domain_state(false);
      const auto now = StepClock::now();
      auto trouble = state ? why_not_back(*before_, state.value(), request_.exceptions)
                           : state.error().message;
      if (trouble.empty() && content_of(copy) != text)
        trouble = "wardomd has not left a copy of the file in " + copy;
      std::error_code ignored;
      const auto start = std::filesystem::last_write_time(copy, ignored);
      if (std::exchange(started, start) != start || !trouble.empty()) last_unhealthy = now;
      if (!trouble.empty()) why = std::move(trouble);
      if (!state || !is_cut_off(state.value().status)) last_connected = now;
      if (now - last_unhealthy >= kSettleTime) return success();
      if (now - last_connected >= kSettleTime) return failure("it is cut off from the other hosts");
      if (vote_limit_ && now - restarted_at_ >= *vote_limit_ &&
          !(state && casts_vote(state.value().status)))
        return failure("it casts no vote after " + to_text(*vote_limit_) + ", and quorum needs it");
      if (now >= deadline)
        return failure("it is not healthy after " + to_text(timeout()) + ": " + why);
    }
  }

  Result<void> undo() {
    vote_limit_.reset();
    for (const auto& file : old_files_)
      if (auto back = install_named(file); !back) return back;
    if (!old_text_) return restarted_.empty() ? success() : Result<void>(failure("there is none"));
    if (edited_in_place_ && *old_text_ != request_.payload.text) {
      const auto draft =
          std::string(kDefaultConfigFile) + "." + request_.payload.stamp + ".rejected";
      if (install_secret(draft, request_.payload.text))
        rejected_note_ = "; the edited file is now " + draft;
    }
    if (content_of(kDefaultConfigFile) != old_text_) {
      if (auto back = install_file(kDefaultConfigFile, *old_text_, kKeptMode); !back) return back;
      // The next push must not take it for a newer file.
      std::error_code ignored;
      std::filesystem::last_write_time(kDefaultConfigFile, old_time_, ignored);
    }
    auto units = std::exchange(restarted_, {});
    // It may have crashed and read the new file meanwhile.
    if (before_ && !units.empty() && units.back() != kDaemonUnit) units.emplace_back(kDaemonUnit);
    return restart(units, *old_text_);
  }

  const Request& request_;
  const Config& config_;
  const HostPlan& plan_;
  std::optional<DomainState> before_;     // nullopt: wardomd does not restart
  std::vector<NamedFile> old_files_;      // that are replaced
  std::optional<std::string> old_text_;   // of wardom.toml, to go back to
  std::optional<std::string> kept_text_;  // that is kept beside the new one
  std::filesystem::file_time_type old_time_;
  bool edited_in_place_{false};  // wardom.toml has the new text, in whatever encoding
  // For a new file to bring the vote back, so that the old one still can before quorum ends.
  std::optional<Duration> vote_limit_;
  StepClock::time_point restarted_at_;  // the last unit
  std::vector<std::string> restarted_;
  std::string rejected_note_;
};

// Keys without their values: a webhook's address or an agent's parameter may be a secret.
std::string audit_detail(const Payload& payload, const HostPlan& plan) {
  constexpr std::size_t kMostKeys = 20;
  // On the pushing host, wardom.toml itself may be the new file already.
  auto before = plan.running ? content_of(running_copy(kDaemonUnit)) : std::nullopt;
  if (!before) before = content_of(kDefaultConfigFile);
  const auto keys = changed_keys(before.value_or(""), payload.text);
  return "by " + payload.by + "; push=" + payload.stamp + " writes=" + joined(plan.writes, ",") +
         " restarts=" + joined(plan.restarts, ",") +
         (keys.empty() ? "" : "; keys: " + some_names({keys.begin(), keys.end()}, kMostKeys));
}

Reply refused_for(const std::string& why) {
  return {.plan = {.refusals = {why}}, .outcome = Outcome::refused, .why = why};
}

}  // namespace

Reply run_step(const Request& request, Recorder record) {
  proc::Descriptor lock;
  if (request.apply) {
    auto taken = take_rollout_lock(RolloutLock::step, "push", request.payload.by);
    if (!taken) return refused_for(taken.error().message);
    lock = std::move(taken).value();
  } else {
    // A push that comes later gives way by itself, so one that is changing hosts does not look.
    if (const auto free = check_rollout_lock_free(RolloutLock::run); !free && !request.origin) {
      auto reply = refused_for(free.error().message);
      reply.plan.has_other_push = is_lock_of_push(RolloutLock::run);
      return reply;
    }
    if (const auto free = check_rollout_lock_free(RolloutLock::step); !free)
      return refused_for(free.error().message);
  }
  const auto config = parse_config(request.payload.text, "wardom.toml");
  Reply reply;
  reply.plan =
      config ? examine(request, config.value()) : HostPlan{.faults = {config.error().message}};
  const auto& plan = reply.plan;
  if (!plan.faults.empty() || !plan.refusals.empty()) {
    reply.outcome = Outcome::refused;
    reply.why = joined(plan.faults.empty() ? plan.refusals : plan.faults, "; ");
    return reply;
  }
  if (!request.apply) return reply;
  std::optional<DomainState> before;
  if (plan.running && !plan.restarts.empty()) {
    auto calm = await_calm(config.value(), request.exceptions);
    if (!calm) return {plan, Outcome::waiting, calm.error().message};
    before = std::move(calm).value();
  }
  record(request.host, audit_detail(request.payload, plan), [&]() -> Result<void> {
    std::tie(reply.outcome, reply.why) = Update(request, config.value(), plan, before).run();
    if (reply.outcome == Outcome::done) return success();
    return failure((reply.outcome == Outcome::rolled_back ? "rolled back: " : "") + reply.why);
  });
  if (const auto status = ask_daemon<api::GetStatus>())
    reply.plan.decider = decider_id(status.value());
  return reply;
}

}  // namespace wardom::push
