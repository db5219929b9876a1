#include "libha/features/health/remedies/restart_log.hpp"

#include <sys/stat.h>

#include <boost/json.hpp>
#include <chrono>

#include "libha/base/json/core_values.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/features/health/remedies/restart_policy.hpp"

namespace wardom::health {
namespace {

struct RestartFile {
  std::vector<WallTime> restarts_ms;
};
BOOST_DESCRIBE_STRUCT(RestartFile, (), (restarts_ms))

}  // namespace

std::vector<WallTime> read_restarts(const std::filesystem::path& file) {
  struct stat facts{};
  if (::stat(file.c_str(), &facts) != 0) return {};
  if (auto kept = mapping::parse<RestartFile>(proc::read_file(file).value_or("")))
    return kept.value().restarts_ms;
  return std::vector(kMaxLibvirtRestarts, WallTime{whole_ms(std::chrono::seconds{facts.st_mtime})});
}

Result<void> write_restarts(const std::filesystem::path& file,
                            const std::vector<WallTime>& restarts) {
  return proc::replace_file(file,
                            boost::json::serialize(mapping::write(RestartFile{restarts})) + "\n",
                            proc::Flush::content);
}

}  // namespace wardom::health
