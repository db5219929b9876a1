#include "libha/core/member/outage_override.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/member/peers.hpp"

namespace wardom::core {

void OutageOverride::recall(const BootJournal& journal, Instant now) {
  serial_ = journal.override_serial;
  hold_until_ = journal.held_until;
  for (const auto& one : journal.hosts) stays_off_[evidence_.index_of(one.host)] = one.stays_off;
  outage_seen_ = now;
}

void OutageOverride::write(BootJournal& journal) const {
  journal.override_serial = serial_;
  journal.held_until = hold_until_;
  for (auto& one : journal.hosts) one.stays_off = stays_off(one.host);
}

void OutageOverride::on_command(const OutageCommand& command, Turn& turn) {
  const Instant now = turn.now.at;
  if (auto why = why_refused(command, now); !why.empty()) {
    turn.orders.replies.push_back({command.request, false, kRefused, std::move(why)});
    return;
  }
  switch (command.verb) {
    case OutageCommand::Verb::hold:
      hold_until_ = now + command.time;
      break;
    case OutageCommand::Verb::stays_off:
      stays_off_.set(evidence_.index_of(command.host));
      break;
    case OutageCommand::Verb::resume:
      end();
      break;
  }
  outage_seen_ = now;
  announce();
  turn.orders.replies.push_back({command.request, true, 0, ""});
}

std::string OutageOverride::why_refused(const OutageCommand& command, Instant now) const {
  if (command.verb == OutageCommand::Verb::resume)
    return in_force(now) ? "" : "no countdown was stopped";
  if (lease_.level() < kFourthLevel)
    return "this needs format level 4, to which the domain rises once all hosts run this release";
  const bool hold = command.verb == OutageCommand::Verb::hold;
  if (!outage_lasts(now))
    return "no host lacks the state volume, so there is no countdown to stop; leave out " +
           std::string(hold ? "--no-wait" : "--stays-off");
  if (!settings_.ride_out && (!hold || settings_.majority_timeout == Duration{}))
    return "with outage = \"fence\" nothing can stop the countdown; bring the state volume back";
  if (hold) return {};
  if (!evidence_.has(command.host)) return host_text(command.host) + " is no member of this domain";
  const auto sign = sign_of_power(command.host, now);
  return sign.empty() ? sign
                      : host_text(command.host) + " is not off: " + sign + "; power it off first";
}

bool OutageOverride::outage_lasts(Instant now) const {
  return lease_.heartbeats_late(now) || any_peer_lacks_volume(evidence_, now);
}

std::string OutageOverride::sign_of_power(HostId host, Instant now) const {
  const auto& member = evidence_.of(host);
  if (auto sign = life_sign_on_links(evidence_, host, now); !sign.empty()) return sign;
  if (member.heard_booting(now, settings_.timing)) return "it is booting";
  if (member.power.last == Power::on) return "its BMC reads on";
  // By when it was written: the first read after an outage shows a dead host's last heartbeat.
  const bool writes =
      member.disk.grew && member.disk.not_after > now - disk_silent_after(settings_.timing);
  return writes ? "it writes the state volume" : "";
}

void OutageOverride::on_beat(const Beat& beat, Instant now) {
  const auto& said = beat.outage.by_operator;
  if (said.serial <= serial_) return;
  serial_ = said.serial;
  hold_until_ = now + std::chrono::seconds{said.hold_s};
  stays_off_ =
      same_members(beat.config_digest, settings_.config_digest) ? said.stays_off : MemberSet{};
  outage_seen_ = now;
}

void OutageOverride::tick(Instant now) {
  if (!in_force(now)) return;
  if (outage_lasts(now)) outage_seen_ = now;
  // Storage that returns often fails once more.
  if (now - outage_seen_ > settings_.timing.feed_window) {
    end();
    return announce();
  }
  for (const HostId host : evidence_.members()) {
    if (!stays_off(host) || sign_of_power(host, now).empty()) continue;
    stays_off_.reset(evidence_.index_of(host));
    announce();
  }
}

void OutageOverride::end() {
  hold_until_ = {};
  stays_off_.reset();
}

// The host id in its low bits keeps two hosts from drawing the same serial.
void OutageOverride::announce() { serial_ = ((serial_ >> 16U) + 1) << 16U | settings_.self.value; }

OverrideRecord OutageOverride::record(Instant now) const {
  const auto left = std::max(hold_until_ - now, Duration{});
  return {serial_, static_cast<std::uint32_t>(whole_ms(left) / 1000), stays_off_};
}

void OutageOverride::add_problems(std::vector<Problem>& list, Instant now) const {
  if (holds(now))
    list.push_back(
        {"outage-held"_problem,
         {},
         {{"left", Duration{std::chrono::ceil<std::chrono::minutes>(hold_until_ - now)}}}});
  for (const HostId host : evidence_.members())
    if (stays_off(host)) list.push_back({"host-stays-off"_problem, about(host)});
}

}  // namespace wardom::core
