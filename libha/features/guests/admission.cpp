#include "libha/features/guests/admission.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

struct AdmissionNote {
  api::Warning admission{};
};
BOOST_DESCRIBE_STRUCT(AdmissionNote, (), (admission))

core::Occupancy occupancy_of(const core::Member& member, Instant now) {
  auto occupancy = member.capacity().occupancy({}, now);
  std::erase_if(occupancy.hosts, [](const core::Candidate& host) { return host.being_emptied; });
  return occupancy;
}

Admission::Admission(const Sight& sight) : config_(sight.config) {
  if (config_.placement.policy.tolerate > 0 && sight.loop.member().ready())
    occupancy_ = occupancy_of(sight.loop.member(), sight.loop.now().at);
}

std::string Admission::name_of(HostId host) const {
  const auto* found = config_.find_host(host);
  return found == nullptr ? "host " + std::to_string(host.value) : found->name;
}

std::string Admission::shortfall_text(const std::vector<HostId>& lost) const {
  std::vector<std::string> names;
  names.reserve(lost.size());
  for (const HostId host : lost) names.push_back(name_of(host));
  return "not all guests would find room" +
         (lost.empty() ? "" : " if " + some_names(names) + " died") +
         " (placement.tolerate = " + std::to_string(config_.placement.policy.tolerate) + ")";
}

std::optional<api::Warning> Admission::of_guest(const GuestEntry& guest, HostId from,
                                                HostId to) const {
  const auto added = core::room_taken(occupancy_, config_.placement.policy, guest, from, to);
  if (added.mib == 0) return std::nullopt;
  const std::string other_host = from == to        ? ""
                                 : from == kNoHost ? "choose another host with --on, "
                                                   : "choose another host, ";
  return api::Warning{
      kToleranceFinding,
      "with " + guest.name + " on " + name_of(to) + ", " + shortfall_text(added.lost),
      other_host + "stop or shrink a guest, bring up another host, or lower `tolerate` in " +
          "[placement]"};
}

std::optional<api::Warning> Admission::of_maintenance(HostId host) const {
  auto after = occupancy_;
  if (std::erase_if(after.hosts, [&](const auto& one) { return one.host == host; }) == 0)
    return std::nullopt;
  const auto& policy = config_.placement.policy;
  const auto found = core::shortfall(after, policy, policy.tolerate);
  if (found.mib == 0) return std::nullopt;
  return api::Warning{kToleranceFinding,
                      "without " + name_of(host) + ", " + shortfall_text(found.lost),
                      "keep the maintenance short, or stop guests meanwhile"};
}

control::Answer with_admission(control::Answer answer, const api::Warning& warning) {
  return with_keys(std::move(answer), mapping::write_object(AdmissionNote{warning}));
}

bool admit_guest(const Sight& sight, const GuestEntry& guest, HostId from, HostId to,
                 control::Answer& answer) {
  const auto finding = Admission(sight).of_guest(guest, from, to);
  if (!finding) return true;
  if (sight.config.placement.policy.refuses) {
    answer(control::reply_error(kRefused, finding->why + "; " + finding->fix));
    return false;
  }
  answer = with_admission(std::move(answer), *finding);
  return true;
}

}  // namespace wardom::daemon
