#include "libha/features/health/remedies/nova_remedy.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::health {
namespace {

// The reason in Nova is the only record of who has disabled the service.
constexpr std::string_view kOwnReason = "Wardom: ";
constexpr std::size_t kMaxDisabledReasonBytes = 255;
constexpr Duration kLongestMigrationPoll = std::chrono::seconds{4};
// In rounds of [health] interval.
constexpr int kRetryAfterRounds = 3;
constexpr int kQuietRounds = 3;  // between looks at a host that is ill, while nothing migrates
constexpr int kIdleRounds = 30;  // and at one that is not
// Of a host that is not to be emptied: a short outage of Nova is no problem of Wardom's.
constexpr unsigned kFailuresWorthTelling = 3;
constexpr std::size_t kMaxListBytes = 350;

bool is_own(const NovaService& service) {
  return service.disabled && service.reason.starts_with(kOwnReason);
}

// In ASCII, since Nova's database may not take every character.
std::string disabled_reason_for(const Guidance& guidance) {
  auto reason = std::string(kOwnReason) + (guidance.why.empty() ? "evacuating" : guidance.why);
  std::erase_if(reason, [](unsigned char c) { return c < ' ' || c > '~'; });
  return reason.substr(0, kMaxDisabledReasonBytes);
}

std::string short_list(const std::vector<std::string>& names) {
  std::vector<std::string> first;
  std::size_t bytes = 0;
  for (const auto& name : names) {
    bytes += name.size() + 2;
    if (bytes > kMaxListBytes && !first.empty()) break;
    first.push_back(name);
  }
  const auto rest = names.size() - first.size();
  return joined(first) + (rest == 0 ? "" : " and " + std::to_string(rest) + " more");
}

std::string count_of_instances(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " instance" : " instances");
}

Trouble failure_of(const Error& error, const std::string& host, bool ill) {
  const auto what = ill ? "Nova cannot be made to empty " + host
                        : "Nova could not empty " + host + " if that were needed";
  return {what + ": " + error.message,
          "check [nova] in wardom.toml, its user's rights, and OpenStack"};
}

Trouble advice_for(const EvacuationPlan& plan, const std::string& host) {
  auto what = "Wardom would disable nova-compute on " + host + " and live-migrate " +
              count_of_instances(plan.start.size() + plan.waiting.size());
  if (!plan.staying.empty()) what += "; these cannot leave live: " + short_list(plan.staying);
  return {what, "see `wardomctl health` for why it does not; or empty the host in OpenStack", true};
}

std::vector<Trouble> progress_of(const EvacuationPlan& plan, const std::string& host) {
  std::vector<Trouble> troubles;
  if (!plan.staying.empty())
    troubles.push_back({count_of_instances(plan.staying.size()) + " of Nova cannot leave " + host +
                            " live: " + short_list(plan.staying),
                        "migrate them with `openstack server migrate`, live or not"});
  auto migrating = plan.migrating;
  for (const auto& instance : plan.start) migrating.push_back(instance.name);
  if (migrating.empty() && plan.waiting.empty()) return troubles;
  auto what = "Nova empties " + host;
  if (!migrating.empty()) what += "; migrating: " + short_list(migrating);
  if (!plan.waiting.empty()) what += "; waiting: " + count_of_instances(plan.waiting.size());
  troubles.push_back({what, "`openstack server migration list` shows more", true});
  return troubles;
}

}  // namespace

NovaRemedy::NovaRemedy(const Config& config, const HostConfig& host,
                       std::filesystem::path attempts_file)
    : settings_(*config.nova),
      host_(host.nova_host.empty() ? host.name : host.nova_host),
      mode_(config.health.mode),
      interval_(config.health.interval),
      attempts_file_(std::move(attempts_file)) {
  const auto policy = config.migration.value_or(Config::Migration{});
  limits_ = {policy.max, policy.retries + 1};
}

NovaRemedy::Aim NovaRemedy::aim_now(const RemedyContext& context) const {
  using core::HealthState;
  const auto heard = context.heard();
  if (!heard) return Aim::none;
  const auto& guidance = heard->guidance;
  const bool acts = mode_ == core::HealthMode::act && guidance.armed;
  if (guidance.state == HealthState::evacuating)
    return acts && guidance.in_force ? Aim::empty : Aim::advise;
  const bool well = guidance.state == HealthState::healthy || guidance.state == HealthState::watch;
  return well && acts && !guidance.maintenance ? Aim::restore : Aim::none;
}

void NovaRemedy::step(RemedyContext& context) {
  if (!api_) {
    api_.emplace(settings_, context.stopping());
    attempts_ = parse_attempts(proc::read_file(attempts_file_).value_or(""));
    stored_ = serialize_attempts(attempts_);
  }
  const auto heard = context.heard();
  if (!heard) return;
  // The next time that the host is ill, every instance has its attempts again.
  if (const auto state = heard->guidance.state;
      state != core::HealthState::evacuating && state != core::HealthState::unknown)
    std::erase_if(attempts_, [](const auto& one) { return !one.second.open; });
  const auto aim = aim_now(context);
  if (std::exchange(aim_, aim) == aim && context.now() < next_round_) return store();

  const auto done = round(context, heard->guidance);
  store();
  if (context.stopping()) return;
  failures_ = done ? 0 : failures_ + 1;
  const bool ill = aim == Aim::empty || aim == Aim::advise;
  auto pause = (ill ? kQuietRounds : kIdleRounds) * interval_;
  if (!done)
    pause = std::min(pause, failures_ * interval_);
  else if (in_progress_)
    pause = std::min(interval_, kLongestMigrationPoll);
  next_round_ = context.now() + pause;

  auto troubles = done ? done.value() : Troubles{};
  if (failures_ >= (ill ? 1 : kFailuresWorthTelling))
    troubles.push_back(failure_of(done.error(), host_, ill));
  if (not_stored_) troubles.push_back(*not_stored_);
  context.set_troubles(std::move(troubles));
}

Result<NovaRemedy::Troubles> NovaRemedy::round(RemedyContext& context, const Guidance& guidance) {
  auto service = api_->service_of(host_);
  if (!service) return failure(service.error().message);
  if (const auto set = set_service(context, guidance, service.value()); !set)
    return failure(set.error().message);

  Troubles troubles;
  in_progress_ = false;
  if (aim_ == Aim::empty || aim_ == Aim::advise || follows_migrations()) {
    const auto instances = api_->instances_on(host_);
    if (!instances) return failure(instances.error().message);
    if (const auto settled = settle(context, instances.value()); !settled)
      return failure(settled.error().message);
    const auto plan = plan_evacuation(instances.value(), attempts_, limits_, context.now());
    if (aim_ == Aim::advise) troubles.push_back(advice_for(plan, host_));
    if (aim_ == Aim::empty) {
      for (const auto& instance : plan.start)
        if (const auto started = start(context, instance); !started)
          return failure(started.error().message);
      troubles = progress_of(plan, host_);
      in_progress_ = !plan.start.empty() || !plan.migrating.empty() || !plan.waiting.empty();
    }
    in_progress_ = in_progress_ || follows_migrations();
  }
  if (is_own(service.value()))
    troubles.push_back({"nova-compute on " + host_ + " is disabled by Wardom",
                        "with [health] mode = \"act\" it is enabled once the host is healthy and "
                        "not in maintenance",
                        true});
  return troubles;
}

Result<void> NovaRemedy::set_service(RemedyContext& context, const Guidance& guidance,
                                     NovaService& service) {
  if (aim_now(context) != aim_) return success();  // it has changed while Nova was asked
  if (aim_ == Aim::empty && !service.disabled) {
    const auto reason = disabled_reason_for(guidance);
    if (auto disabled = api_->disable(service, reason); !disabled) return disabled;
    service = {service.id, true, reason};
    context.add_action("disabled nova-compute on " + host_ + " (" + reason + ")");
  } else if (aim_ == Aim::restore && is_own(service)) {
    if (auto enabled = api_->enable(service); !enabled) return enabled;
    service = {service.id};
    context.add_action("enabled nova-compute on " + host_ + " again");
  }
  return success();
}

// Nova gives an instance the task `migrating` before it answers the request, and takes it away at
// the migration's end, good or bad.
Result<void> NovaRemedy::settle(RemedyContext& context,
                                const std::vector<NovaInstance>& instances) {
  for (auto at = attempts_.begin(); at != attempts_.end();) {
    const auto current = at++;
    const auto& [id, attempts] = *current;
    const auto listed = std::ranges::find(instances, id, &NovaInstance::id);
    const bool here = listed != instances.end();
    if (!attempts.open && !here)
      attempts_.erase(current);
    else if (attempts.open && !(here && is_migrating(*listed))) {
      const auto found = api_->instance(id);
      if (!found) return failure(found.error().message);
      const auto& instance = found.value();
      if (instance && is_migrating(*instance)) continue;
      if (instance && instance->host == host_) {
        const auto why = attempts.error.empty() ? api_->why_migration_failed(id) : attempts.error;
        end_in_failure(context, id, why.empty() ? "see Nova's log" : why);
        continue;
      }
      if (instance && !instance->host.empty())
        context.add_action("Nova has live-migrated " + instance->name + " (" + id + ") to " +
                           input::printable(instance->host) +
                           (instance->status == "ERROR" ? ", where it is in ERROR" : ""));
      attempts_.erase(current);
    }
  }
  return success();
}

Result<void> NovaRemedy::start(RemedyContext& context, const NovaInstance& instance) {
  using Is = NovaApi::Asked::Is;
  if (aim_now(context) != Aim::empty) return success();
  auto& attempts = attempts_[instance.id];
  const auto before = std::exchange(attempts, {instance.name, attempts.count + 1, true});
  store();
  const auto asked = api_->live_migrate(instance.id);
  switch (asked.is) {
    case Is::accepted:
      break;
    case Is::refused:
      end_in_failure(context, instance.id, asked.why);
      break;
    case Is::unanswered:
      attempts.error = asked.why;
      return failure(asked.why);
    case Is::not_sent:
      attempts = before;
      return failure(asked.why);
  }
  return success();
}

void NovaRemedy::end_in_failure(RemedyContext& context, const std::string& id, std::string why) {
  auto& attempts = attempts_.at(id);
  attempts.open = false;
  attempts.error = std::move(why);
  attempts.retry_at = context.now() + attempts.count * kRetryAfterRounds * interval_;
  context.add_action("Nova has not live-migrated " + attempts.name + " (" + id + "), attempt " +
                     std::to_string(attempts.count) + " of " + std::to_string(limits_.attempts) +
                     ": " + attempts.error);
}

bool NovaRemedy::follows_migrations() const {
  return std::ranges::any_of(attempts_, [](const auto& one) { return one.second.open; });
}

// A host whose disk is full is emptied all the same.
void NovaRemedy::store() {
  auto text = serialize_attempts(attempts_);
  if (text == stored_) return;
  not_stored_.reset();
  if (const auto written = proc::replace_file(attempts_file_, text); written)
    stored_ = std::move(text);
  else
    not_stored_ = {"the attempts at Nova's migrations are not stored: " + written.error().message,
                   "make room there; until then a restart of wardom-health tries each anew", true};
}

}  // namespace wardom::health
