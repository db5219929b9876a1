#include "libha/features/pacemaker/pacemaker_desk.hpp"

#include <algorithm>

#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

constexpr const char* kSource = "hostguard";

// Of all that is said of HostGuard, so that it takes one place among the recoveries on record:
// "hostguard" in its first bytes.
RecoveryId guards_id() {
  RecoveryId id;
  const std::string_view name = kSource;
  std::copy(name.begin(), name.end(), id.bytes.begin());
  return id;
}

// For a log and a terminal: printable, and no longer than that.
std::string bounded(std::string text) {
  if (text.size() > kMaxAlertField) text.resize(kMaxAlertField);
  std::replace_if(text.begin(), text.end(), [](char c) { return c < 0x20 || c > 0x7e; }, '?');
  return text;
}

// Pacemaker's name of a node, or corosync's id of it where the name is none of wardom.toml's.
HostId host_of(const api::AlertReport& request, const Config& config, const NodeMap* nodes) {
  if (nodes != nullptr)
    if (const auto matched = nodes->host_of(bounded(request.node))) return matched.value()->id;
  const auto* host = config.find_host(bounded(request.node));
  const auto id = request.nodeid.value_or(0);
  if (host == nullptr && id > 0 && id <= kMaxHostId)
    host = config.find_host(HostId{static_cast<std::uint16_t>(id)});
  return host == nullptr ? kNoHost : host->id;
}

std::string resource_text(const api::AlertReport& request) {
  const auto rc = request.rc.value_or(-1);
  const auto target = request.target_rc.value_or(0);
  const auto interval = request.interval.value_or(0);
  std::string text = bounded(request.task) + " of " + bounded(request.rsc);
  if (interval > 0) text += " (every " + std::to_string(interval) + " ms)";
  text += ": " + bounded(request.desc);
  if (rc != target) text += " (exit code " + std::to_string(rc) + ")";
  return text;
}

}  // namespace

Result<Alert> alert_of(const api::AlertReport& request, const Config& config, WallTime now,
                       const NodeMap* nodes) {
  Alert alert;
  const auto node = bounded(request.node);
  const auto desc = bounded(request.desc);
  if (node.empty()) return failure("pacemaker-alert: no node is named");
  alert.host = host_of(request, config, nodes);
  if (alert.host == kNoHost)
    return failure("pacemaker-alert: wardom.toml has no host \"" + node + "\"");
  const auto at = request.at_ms.value_or(now.ms);
  const auto most = whole_ms(kAlertClockError);
  alert.at = at > now.ms - most && at < now.ms + most ? WallTime{at} : now;
  if (request.kind == api::AlertKind::node) {
    alert.text = "node " + node + " is " + desc;
  } else if (request.kind == api::AlertKind::fencing) {
    alert.fenced = request.rc.value_or(-1) == 0;
    alert.text = desc + (alert.fenced ? "; Pacemaker's word, which is evidence and no proof" : "");
  } else {
    alert.text = resource_text(request);
  }
  return alert;
}

void PacemakerDesk::take_alert(const Call<api::ReportAlert>& call) {
  auto alert = alert_of(call.request, config_, now_(), nodes_);
  if (!alert) return call.fail(kUsage, alert.error().message);
  heard_(alert.value());
  auto& known = alerts_[alert.value().host];
  const auto place = std::upper_bound(known.begin(), known.end(), alert.value(),
                                      [](const Alert& a, const Alert& b) { return a.at < b.at; });
  known.insert(place, std::move(alert).value());
  if (known.size() > kMaxAlerts) known.pop_front();
  call.reply({});
}

void PacemakerDesk::take_guard(const Call<api::ReportGuard>& call) {
  const bool runs = call.request.runs;
  const auto known = guard(self_);
  if (!known || known->runs != runs) {
    core::Note note;
    note.severity = core::Severity::notice;
    note.source = kSource;
    note.host = self_;
    note.recovery = guards_id();
    note.step = runs ? core::Step::guard_started : core::Step::guard_stopped;
    note.text = runs ? "Pacemaker has ocf:wardom:HostGuard run here"
                     : "Pacemaker has stopped ocf:wardom:HostGuard here: guests, lease and wardomd "
                       "go on";
    guards_[self_] = {now_(), runs};
    tell_(note);
  }
  call.reply({});
}

void PacemakerDesk::on_step(const wire::StepMessage& step) {
  if (step.recovery != guards_id() || step.host != step.teller) return;
  auto& known = guards_[step.host];
  if (known.at < step.at) known = {step.at, step.step == core::Step::guard_started};
}

const std::deque<Alert>& PacemakerDesk::alerts(HostId host) const {
  static const std::deque<Alert> kNone;
  const auto found = alerts_.find(host);
  return found == alerts_.end() ? kNone : found->second;
}

const Alert* PacemakerDesk::last_fencing(HostId host) const {
  const auto& known = alerts(host);
  const auto found = std::find_if(known.rbegin(), known.rend(),
                                  [](const Alert& alert) { return alert.fenced; });
  return found == known.rend() ? nullptr : &*found;
}

std::optional<PacemakerDesk::Guard> PacemakerDesk::guard(HostId host) const {
  const auto found = guards_.find(host);
  return found == guards_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace wardom::daemon
