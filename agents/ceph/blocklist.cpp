#include "agents/ceph/blocklist.hpp"

#include <boost/json.hpp>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <future>
#include <map>

#include "libha/adapters/ceph/mapped_image.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/base/proc/clock.hpp"

namespace wardom::ceph {
namespace {

constexpr std::chrono::years kEntryLife{10};

boost::json::object blocklist_command(Change change, const std::string& entry) {
  boost::json::object command{{"prefix", "osd blocklist"},
                              {"blocklistop", change == Change::add ? "add" : "rm"},
                              {"addr", entry}};
  if (change == Change::add) command["expire"] = std::chrono::duration<double>(kEntryLife).count();
  return command;
}

// The year in which each address's entry expires. The ranges follow in a second JSON array.
std::map<std::string, long> expiry_years(const Cluster& cluster) {
  cluster.wait_for_latest_map();
  const auto answer = cluster.command({{"prefix", "osd blocklist ls"}, {"format", "json"}});
  checked(answer.result, "read the blocklist");
  boost::json::stream_parser parser;
  parser.write_some(answer.output);
  const auto entries = parser.release();
  std::map<std::string, long> years;
  for (const auto& entry : entries.as_array())
    if (const auto address = json_lookup::text_at(entry, "/addr"); address.ends_with(":0/0"))
      years[ip_of(address)] =
          std::strtol(json_lookup::text_at(entry, "/until").c_str(), nullptr, 10);
  return years;
}

}  // namespace

bool may_change_blocklist(const Cluster& cluster, Change change) {
  const int result = cluster.command(blocklist_command(change, "x/0")).result;
  if (result == -EACCES || result == -EPERM) return false;
  if (result != -EINVAL) checked(result, "try the right to change the blocklist");
  return true;
}

std::vector<std::string> unchanged(const Cluster& cluster, Change change,
                                   const std::vector<std::string>& addresses) {
  using namespace std::chrono;
  const auto years = expiry_years(cluster);
  const int this_year{year_month_day(floor<days>(system_clock::now())).year()};
  std::vector<std::string> left;
  for (const auto& address : addresses) {
    const auto entry = years.find(address);
    const bool listed = entry != years.end();
    if (change == Change::remove ? listed : !listed || entry->second <= this_year + 1)
      left.push_back(address);
  }
  return left;
}

// All at once: the monitors commit about once a second.
void change_blocklist(const Cluster& cluster, Change change,
                      const std::vector<std::string>& addresses, std::int64_t not_after_ns) {
  const auto send = [&](const std::string& address) {
    if (proc::read_clock(CLOCK_BOOTTIME).count() >= not_after_ns)
      throw Failure(Fault::other, "this host's own heartbeat is too old to change the blocklist");
    const bool v6 = address.contains(':');
    const auto entry = (v6 ? "[" + address + "]" : address) + ":0/0";
    checked(cluster.command(blocklist_command(change, entry)).result,
            (change == Change::add ? "blocklist " : "remove the blocklist entry of ") + address);
  };
  std::vector<std::future<void>> sent;
  for (const auto& address : unchanged(cluster, change, addresses))
    sent.push_back(std::async(std::launch::async, send, address));
  for (auto& one : sent) one.get();
}

}  // namespace wardom::ceph
