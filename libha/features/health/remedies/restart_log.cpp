#include "libha/features/health/remedies/restart_log.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>

#include "libha/base/json/lookup.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/features/health/remedies/restart_policy.hpp"

namespace wardom::health {

std::vector<WallTime> read_restarts(const std::filesystem::path& file) {
  struct stat facts{};
  if (::stat(file.c_str(), &facts) != 0) return {};
  boost::system::error_code error;
  const auto document = boost::json::parse(proc::read_file(file).value_or(""), error);
  const auto* times = json_lookup::value_at(document, "/restarts_ms").if_array();
  std::vector<WallTime> restarts;
  if (times != nullptr && std::ranges::all_of(*times, &boost::json::value::is_int64))
    for (const auto& time : *times) restarts.push_back({time.get_int64()});
  else
    restarts.assign(kMaxLibvirtRestarts, {whole_ms(std::chrono::seconds{facts.st_mtime})});
  return restarts;
}

Result<void> write_restarts(const std::filesystem::path& file,
                            const std::vector<WallTime>& restarts) {
  boost::json::array times;
  for (const auto at : restarts) times.emplace_back(at.ms);
  return proc::replace_file(
      file, boost::json::serialize(boost::json::object{{"restarts_ms", times}}) + "\n",
      proc::Flush::content);
}

}  // namespace wardom::health
