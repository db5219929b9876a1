#include "libha/admin/hosts/ceph_node.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <cerrno>
#include <iterator>
#include <sstream>

#include "libha/admin/remote/failure.hpp"
#include "libha/admin/remote/request.hpp"

namespace wardom::host_admin {
namespace {

// Of `ceph health`.
struct CephHealth {
  boost::json::object checks;  // that fail, by name
};
BOOST_DESCRIBE_STRUCT(CephHealth, (), (checks))

// Of `ceph osd dump`.
struct CephOsd {
  unsigned osd{0};
  std::vector<std::string> state{};
};
BOOST_DESCRIBE_STRUCT(CephOsd, (), (osd, state))
struct CephOsdMap {
  std::vector<CephOsd> osds{};
};
BOOST_DESCRIBE_STRUCT(CephOsdMap, (), (osds))

// The ids of the daemons of one kind, "mon" or "osd". Their command lines have `--id 3`, `-i 3` or,
// under cephadm, `-n osd.3`. One that has none of them gets an empty id.
Outcome<std::vector<std::string>> ceph_daemons(LocalDomain& domain, const HostConfig& host,
                                               const std::string& kind) {
  constexpr const char* kScript = R"(for name in $(grep -lsx "ceph-$1" /proc/[0-9]*/comm); do )"
                                  R"(tr '\0=' '  ' <"${name%comm}cmdline"; echo; done; exit 0)";
  BOOST_OUTCOME_TRY(const auto listed, domain.run(host, {"sh", "-c", kScript, "sh", kind}));
  std::vector<std::string> ids;
  std::istringstream lines(listed);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    auto& id = ids.emplace_back();
    for (std::string last, word; words >> word; last = word)
      if (last == "--id" || last == "-i")
        id = word;
      else if ((last == "--name" || last == "-n") && word.starts_with(kind + "."))
        id = word.substr(kind.size() + 1);
  }
  return ids;
}

// As the administrator, or else as Wardom's own user. The exit code is an errno.
Outcome<remote::Output> run_ceph(LocalDomain& domain, const HostConfig& host,
                                 const std::vector<std::string>& words) {
  remote::Output ran;
  for (const auto& user :
       {std::string("admin"), domain.config().ceph.value_or(Config::Ceph{}).user}) {
    std::vector<std::string> line{
        "sh",
        "-c",
        R"(timeout 30 ceph "$@"; code=$?; [ $code -lt 124 ] || code=1; exit $code)",
        "sh",
        "--id",
        user,
        "--format",
        "json"};
    std::ranges::copy(words, std::back_inserter(line));
    BOOST_OUTCOME_TRY(ran, domain.attempt(host, std::move(line)));
    if (ran.code == 0 || ran.code == EBUSY || ran.code == EAGAIN) break;
  }
  return ran;
}

}  // namespace

Outcome<std::vector<std::string>> ceph_daemon_names(LocalDomain& domain, const HostConfig& host) {
  std::vector<std::string> names;
  for (const std::string kind : {"mon", "osd"}) {
    BOOST_OUTCOME_TRY(const auto ids, ceph_daemons(domain, host, kind));
    for (const auto& id : ids) names.push_back(joined({kind, id}, "."));
  }
  return names;
}

Outcome<std::string> why_ceph_needs(LocalDomain& domain, const HostConfig& host) {
  BOOST_OUTCOME_TRY(const auto mons, ceph_daemons(domain, host, "mon"));
  BOOST_OUTCOME_TRY(const auto osds, ceph_daemons(domain, host, "osd"));
  if (mons.empty() && osds.empty()) return std::string();
  BOOST_OUTCOME_TRY(const auto ran, run_ceph(domain, host, {"health"}));
  const auto health = mapping::read<CephHealth>(remote::parse_message(ran.out));
  if (!health)
    return stop(kRefused, host.name + " is a Ceph node, and `ceph health` gives no answer there: " +
                              remote::last_words(ran.err) + "; make that command work for root");
  const std::string no = "Ceph cannot spare it";
  std::vector<std::string> faults{"PG_AVAILABILITY", "PG_DEGRADED"};
  for (const std::string kind : {"mon", "osd"}) {
    const auto& ids = kind == "mon" ? mons : osds;
    if (ids.empty()) continue;
    std::vector<std::string> words{kind, "ok-to-stop"};
    std::ranges::copy(ids, std::back_inserter(words));
    BOOST_OUTCOME_TRY(const auto asked, run_ceph(domain, host, words));
    if (asked.code == EBUSY || asked.code == EAGAIN)
      return no + ": " + remote::last_words(asked.err);
    // Wardom's own user may not ask that.
    if (asked.code != 0) faults.emplace_back(kind == "mon" ? "MON_DOWN" : "OSD_DOWN");
  }
  for (const auto& check : faults)
    if (health.value().checks.contains(check))
      return joined({no, "since it reports " + check}) + "; see `ceph health detail`";
  return std::string();
}

Outcome<std::vector<std::string>> osds_without_noout(LocalDomain& domain, const HostConfig& host) {
  BOOST_OUTCOME_TRY(auto ids, ceph_daemons(domain, host, "osd"));
  if (ids.empty()) return ids;
  BOOST_OUTCOME_TRY(const auto ran, run_ceph(domain, host, {"osd", "dump"}));
  if (const auto map = mapping::read<CephOsdMap>(remote::parse_message(ran.out)))
    for (const auto& one : map.value().osds)
      if (std::ranges::contains(one.state, "noout")) std::erase(ids, std::to_string(one.osd));
  return ids;
}

Outcome<void> set_noout(LocalDomain& domain, const HostConfig& host,
                        const std::vector<std::string>& osds, bool set) {
  if (osds.empty()) return success();
  std::vector<std::string> words{"osd", set ? "set-group" : "unset-group", "noout"};
  for (const auto& id : osds) words.push_back("osd." + id);
  BOOST_OUTCOME_TRY(const auto ran, run_ceph(domain, host, words));
  if (ran.code == 0) return success();
  return stop(kFailed, "`ceph " + joined(words, " ") + "` fails: " + remote::last_words(ran.err));
}

}  // namespace wardom::host_admin
