#include "libha/admin/push/domain_state.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "libha/base/json/lookup.hpp"

namespace wardom::push {
namespace {

using json_lookup::list_at;
using json_lookup::text_at;
using json_lookup::value_at;
using Json = boost::json::value;

// A recovery whose decider died may never be marked as finished. Its guests' states still count.
constexpr double kRecoveryLastsS = 300;

double number_at(const Json& root, const char* pointer) {
  const auto& value = value_at(root, pointer);
  return value.is_number() ? value.to_number<double>() : 0;
}

bool flag_at(const Json& root, const char* pointer) { return value_at(root, pointer) == true; }

bool state_is(const Json& of, std::initializer_list<std::string_view> states) {
  return std::ranges::find(states, text_at(of, "/state")) != states.end();
}

HostId id_of(const Json& host) {
  return HostId{static_cast<decltype(HostId::value)>(number_at(host, "/id"))};
}

bool among(const std::vector<unsigned>& ids, const Json& host) {
  return std::ranges::find(ids, id_of(host).value) != ids.end();
}

bool is_down(const Json& host) { return state_is(host, {"left", "dead", "unknown"}); }

template <class Test>
const Json& host_where(const Json& status, const Test& test) {
  static const Json kNobody;
  const auto& hosts = list_at(status, "/hosts");
  const auto* found = std::ranges::find_if(hosts, test);
  return found == hosts.end() ? kNobody : *found;
}

// pointer: to a host's name in the status.
const Json& host_at(const Json& status, const char* pointer) {
  const auto name = text_at(status, pointer);
  return host_where(status, [&](const Json& host) { return text_at(host, "/name") == name; });
}

std::string first_guest_of(const Json& status, const std::string& host) {
  for (const auto& guest : list_at(status, "/guests"))
    if (text_at(guest, "/owner") == host) return text_at(guest, "/name");
  return {};
}

std::string state_text(const Json& host) {
  return "host " + text_at(host, "/name") + " is " + text_at(host, "/state");
}

std::string why_unhealthy(const Json& host, const Exceptions& exceptions) {
  if (!state_is(host, {"alive", "maintenance", exceptions.changing_link + "-lost"}))
    return state_text(host);
  if (text_at(host, "/disk") != "ok")
    return "no disk heartbeat of host " + text_at(host, "/name") + " is seen";
  return {};
}

std::string why_undecided(const Json& status) {
  if (!flag_at(status, "/volume_read") || !value_at(status, "/on_grants_ms").is_null())
    return "the state volume cannot be used";
  if (!list_at(status, "/split_groups").empty()) return "the domain is split";
  return decider_id(status) == 0 ? "the domain has no decider" : "";
}

std::string why_hosts_unsettled(const Json& status, const Config& after,
                                const Exceptions& exceptions) {
  const auto& unreported = list_at(status, "/unreported");
  for (const auto& host : list_at(status, "/hosts")) {
    if (among(exceptions.skipped, host) || among(exceptions.stopped, host) ||
        after.find_host(id_of(host)) == nullptr) {
      if (state_is(host, {"suspect", "storage-cut", "isolated", "split"})) return state_text(host);
      continue;
    }
    if (auto why = why_unhealthy(host, exceptions); !why.empty()) return why;
    // Below format level 2 no host reports.
    if (number_at(status, "/level") > 1 &&
        std::ranges::find(unreported, value_at(host, "/name")) != unreported.end())
      return "host " + text_at(host, "/name") + " does not report over Corosync's ring";
  }
  return {};
}

std::string why_guests_unsettled(const DomainState& state) {
  const auto& status = state.status;
  const double lasts_s =
      number_at(status, "/profile/d_s") + number_at(status, "/profile/l_late_s") + kRecoveryLastsS;
  for (const auto& recovery : list_at(state.recoveries, ""))
    if (!flag_at(recovery, "/finished") &&
        number_at(status, "/now_ms") - number_at(recovery, "/first_sign") < 1000 * lasts_s)
      return "the recovery of host " + text_at(recovery, "/host") + " is under way";
  for (const auto& guest : list_at(status, "/guests"))
    if (state_is(guest, {"assigned", "claimed", "starting", "yielding"}))
      return "guest " + text_at(guest, "/name") + " is " + text_at(guest, "/state");
  const auto self = text_at(status, "/self");
  for (const auto& migration : list_at(state.migrations, "/migrations"))
    if (state_is(migration, {"checking", "queued", "running", "verifying"}) &&
        (text_at(migration, "/from") == self || text_at(migration, "/to") == self))
      return "the migration of guest " + text_at(migration, "/guest") + " is " +
             text_at(migration, "/state");
  return {};
}

std::string what_is_lost(const DomainState& before, const DomainState& now) {
  const auto lost = [&](const char* pointer) {
    return flag_at(before.here, pointer) && !flag_at(now.here, pointer);
  };
  if (!flag_at(now.here, "/keeper")) return "wardomd has no working wardom-keeper";
  if (lost("/libvirt")) return "wardomd does not reach libvirt";
  if (lost("/ring")) return "wardomd is not in Corosync's ring";
  // A host without guests may turn idle, and needs no lease then.
  if (text_at(before.here, "/lease") == "held" && text_at(now.here, "/lease") != "held" &&
      !first_guest_of(now.status, text_at(now.status, "/self")).empty())
    return "it holds no lease";
  if (casts_vote(before.status) && !casts_vote(now.status))
    return "its quorum device casts no vote";
  return {};
}

}  // namespace

std::set<HostId> down_hosts(const Json& status) {
  std::set<HostId> down;
  for (const auto& host : list_at(status, "/hosts"))
    if (is_down(host)) down.insert(id_of(host));
  return down;
}

unsigned decider_id(const Json& status) { return id_of(host_at(status, "/decider")).value; }

std::vector<std::string> membership_refusals(const Json& status, const Config& after,
                                             const Exceptions& exceptions,
                                             const std::vector<std::uint32_t>& ring_nodes) {
  std::vector<std::string> refusals;
  for (const auto& host : list_at(status, "/hosts")) {
    const auto name = text_at(host, "/name");
    if (among(exceptions.skipped, host) && !is_down(host) && !state_is(host, {"suspect"}))
      refusals.push_back(state_text(host) +
                         ", and --skip is for a host that is down; repair its ssh access instead");
    if (after.find_host(id_of(host)) != nullptr) continue;
    std::string still;
    if (!is_down(host))
      still = "is " + text_at(host, "/state");
    else if (const auto guest = first_guest_of(status, name); !guest.empty())
      still = "owns guest " + guest;
    else if (!value_at(status, "/quorum_device").is_null() &&
             std::ranges::find(ring_nodes, id_of(host).value) != ring_nodes.end())
      still = "is in corosync.conf, so the quorum device would stop voting";
    if (still.empty()) continue;
    refusals.push_back("host " + name);
    refusals.back()
        .append(after.find_host(name) == nullptr ? " is removed" : " gets another id")
        .append(", but still ")
        .append(still)
        .append("; first follow \"Remove a host\" in hosts.md");
  }
  return refusals;
}

bool casts_vote(const Json& status) { return flag_at(status, "/quorum_device/casts"); }

std::string host_missing_for_quorum(const Json& status, const RingMembers& ring) {
  if (!casts_vote(status)) return {};
  const auto is_missing = [&](const Json& host) {
    const auto id = id_of(host).value;
    if (std::ranges::count(ring.nodes, id) == 0) return false;
    if (is_down(host) || state_is(host, {"suspect"})) return true;
    return ring.joined ? !ring.joined->contains(id) : !state_is(host, {"alive", "maintenance"});
  };
  return text_at(host_where(status, is_missing), "/name");
}

QuorumRisk quorum_risk(const std::string& missing, Duration timeout, bool pacemaker_runs) {
  const auto what = "without " + missing +
                    ", quorum depends on wardomd's vote: after a restart of more than " +
                    to_text(timeout);
  const auto remedy = "start " + missing + " first, or ";
  if (pacemaker_runs)
    return {what + ", Pacemaker stops the host's guests",
            remedy + "put Pacemaker into maintenance mode and add --risk-quorum"};
  return {what + ", corosync has no quorum",
          remedy +
              "add --risk-quorum if nothing there, such as sbd or DLM, relies on it. Pacemaker "
              "does not run there"};
}

std::string why_wait(const DomainState& state, const Config& after, const Exceptions& exceptions) {
  auto why = why_undecided(state.status);
  if (why.empty()) why = why_hosts_unsettled(state.status, after, exceptions);
  return why.empty() ? why_guests_unsettled(state) : why;
}

std::string why_not_back(const DomainState& before, const DomainState& now,
                         const Exceptions& exceptions) {
  if (auto why = what_is_lost(before, now); !why.empty()) return why;
  for (const auto& old : list_at(before.status, "/hosts")) {
    if (!why_unhealthy(old, exceptions).empty()) continue;
    const auto& host =
        host_where(now.status, [&](const Json& one) { return id_of(one) == id_of(old); });
    // Another host's failure is not the new file's doing. The next restart waits for it.
    if (host.is_null() || state_is(host, {"suspect", "dead", "left", "storage-cut"})) continue;
    if (auto why = why_unhealthy(host, exceptions); !why.empty()) return "as it sees it, " + why;
  }
  return why_undecided(now.status);
}

bool is_cut_off(const Json& status) {
  return state_is(host_at(status, "/self"), {"isolated", "split"});
}

}  // namespace wardom::push
