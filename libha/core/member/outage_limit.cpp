#include "libha/core/member/outage_limit.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/member/peers.hpp"

namespace wardom::core {
namespace {

// By the ladder alone.
Duration limit_without_grants(const Timing& timing) { return timing.feed_window * 3 / 4; }

// A short silence is told by other problems, and a slot may have been read some time ago.
bool is_present(const MemberEvidence& member, const Evidence& evidence, const Board& board,
                Instant now) {
  const auto& disk = member.disk;
  const bool left =
      disk.slot && disk.slot->state == SlotState::left && disk.incarnation == member.incarnation();
  const auto heard = member.beats.last_any();
  return heard && now - *heard <= volume_patience(evidence.timing()) &&
         !member.beats.newest->incarnation.is_none() && !member.beats.newest->released &&
         !peer_has_verdict(evidence, board, member.host) && !left;
}

// Without ride-out in its slot and in the own settings, it is in a domain with a guardian.
bool refuses_grants(const MemberEvidence& member, const MemberSettings& settings) {
  const auto& slot = member.disk.slot;
  return settings.ride_out && slot && slot->state == SlotState::up && !slot->rides_out &&
         slot->majority.timeout_ms == 0;
}

// Its daemon has not read the lock, as after a restart in the outage.
bool serves_only_a_majority(const MemberEvidence& member) {
  const auto& beat = member.beats.newest;
  return beat && beat->request != 0 && beat->request_under.version == LockVersion{};
}

void append(std::string& text, const std::string& clause) {
  text += (text.empty() ? "" : "; ") + clause;
}

Problem cause_of(const OutageLimit& limit, const Evidence& evidence, bool ride_out) {
  Problem problem{"", "state volume", "", false, Scope::viewpoint};
  std::vector<HostId> silent;
  std::vector<HostId> dead;
  std::vector<HostId> restarted;
  for (const HostId host : limit.absent) {
    const auto* member = evidence.find(host);
    if (member != nullptr) {
      auto& group = member->dead_since                ? dead
                    : serves_only_a_majority(*member) ? restarted
                                                      : silent;
      group.push_back(host);
      continue;
    }
    append(problem.what, host_text(host) +
                             " is no longer a member, but still in the lock's "
                             "directory");
    append(problem.remedy, "if this stays once all hosts have the same wardom.toml, name " +
                               host_text(host) + " there again");
  }
  if (!restarted.empty()) {
    append(problem.what, "wardomd on " + hosts_text(restarted) +
                             " has not read the domain lock, and counts only towards a majority");
    append(problem.remedy, "bring the volume's store back");
  }
  if (!silent.empty()) {
    append(problem.what, hosts_text(silent) + " cannot grant");
    append(problem.remedy,
           "start Wardom there; if it is powered off and stays so, run `wardomctl "
           "host confirm-dead` while the volume works, or remove it from "
           "wardom.toml");
  }
  if (!dead.empty()) {
    append(problem.what,
           hosts_text(dead) + " cannot grant, and " +
               (ride_out ? "at most " + std::to_string(kMaxUnasked) + " dead hosts are"
                         : std::string("with a guardian no dead host is")) +
               " left out");
    append(problem.remedy, "start dead hosts again, or remove them from wardom.toml");
  }
  if (!limit.fencing.empty()) {
    append(problem.what, "wardom.toml on " + hosts_text(limit.fencing) + " has `fence`");
    append(problem.remedy, "give all hosts the same volume.outage");
  }
  return problem;
}

}  // namespace

OutageLimit outage_limit(const MemberSettings& settings, const Evidence& evidence,
                         const Board& board, const std::vector<HostId>& unasked, Instant now) {
  OutageLimit limit;
  std::size_t granting = 0;
  bool all = settings.ride_out;
  // Every other host needs the reading, and two hosts poll a BMC.
  const bool off_counts = settings.ride_out && evidence.majority_terms().directory != 0 &&
                          evidence.directory().size() <= unasked.size() + 3;
  for (const HostId host : evidence.directory()) {
    const auto* member = evidence.find(host);
    const bool present = member != nullptr && is_present(*member, evidence, board, now);
    if (host == settings.self || (present && !refuses_grants(*member, settings))) {
      ++granting;
      if (present && serves_only_a_majority(*member)) {
        limit.absent.push_back(host);
        all = false;
      }
    } else if (std::ranges::count(unasked, host) == 0 &&
               !(off_counts && credibly_off_at(evidence, host, now))) {
      (present ? limit.fencing : limit.absent).push_back(host);
      all = false;
    }
  }
  const bool majority =
      evidence.majority_terms().timeout_ms != 0 && 2 * granting > evidence.directory().size();
  const auto least = limit_without_grants(settings.timing);
  if (!all) limit.longest = majority ? std::max(settings.majority_timeout, least) : least;
  return limit;
}

Problem ride_out_problem(const MemberSettings& settings, const RideOut& ride) {
  const auto seconds = [](Duration time) {
    return std::to_string(whole_ms(std::max(time, Duration{})) / 1000) + " s";
  };
  const auto lately = settings.timing.feed_window / 4;
  const auto grace = limit_without_grants(settings.timing);
  const bool all = settings.ride_out && ride.since_all <= lately;
  auto what = std::string("the state volume is away") + (all ? " for every host" : "") +
              ": the domain has lived on grants for " + seconds(ride.lasted) +
              "; guests run on, nothing is started or decided";
  if (ride.since_any > lately)
    append(what, "grants extend the lease no more, so protected guests are killed in " +
                     seconds(grace - ride.since_any));
  else if (!all)
    append(what, "not all hosts grant, so protected guests are killed in at most " +
                     seconds(settings.majority_timeout + grace - ride.since_all));
  return {std::move(what), "state volume",
          "bring the volume's store back; until then a host that loses its links or its "
          "wardom-keeper, or whose wardomd stays down, is reset",
          false, Scope::domain};
}

void add_outage_problems(std::vector<Problem>& list, const OutageLimit& limit,
                         const MemberSettings& settings, const Evidence& evidence) {
  const auto intended = std::max(settings.majority_timeout, limit_without_grants(settings.timing));
  if (!limit.longest || (!settings.ride_out && *limit.longest >= intended)) return;
  auto problem = cause_of(limit, evidence, settings.ride_out);
  problem.note = *limit.longest >= intended && settings.majority_timeout != Duration{};
  if (evidence.majority_terms().timeout_ms == 0 && settings.majority_timeout != Duration{}) {
    append(problem.what, "a majority's grants count only from format level 3 on");
    append(problem.remedy, "upgrade every host of the domain");
    problem.note = true;  // as in every upgrade
  }
  problem.what += ": an outage of the volume of more than " + wardom::to_text(*limit.longest) +
                  " kills all protected guests and resets their hosts";
  list.push_back(std::move(problem));
}

}  // namespace wardom::core
