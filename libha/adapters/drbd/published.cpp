#include "libha/adapters/drbd/published.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::drbd {

Result<void> publish(const std::string& file, const std::vector<api::DrbdResource>& resources) {
  const auto text = boost::json::serialize(mapping::write(resources));
  if (proc::read_file(file) == text) return success();
  return proc::replace_file(file, text);
}

std::vector<api::DrbdResource> published(const std::string& file) {
  boost::system::error_code malformed;
  auto read = mapping::read<std::vector<api::DrbdResource>>(
      boost::json::parse(proc::read_file(file).value_or(""), malformed));
  if (!read) return {};
  return std::move(read).value();
}

const api::DrbdResource* resource_at(const std::vector<api::DrbdResource>& resources,
                                     const std::string& path) {
  const auto found = std::ranges::find_if(resources, [&](const api::DrbdResource& one) {
    return std::ranges::contains(one.config.devices, path);
  });
  return found == resources.end() ? nullptr : &*found;
}

}  // namespace wardom::drbd
