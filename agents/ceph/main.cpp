// wardom-ceph: all that Wardom does with Ceph's libraries, in a process that may hang.
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <string>
#include <vector>

#include "agents/ceph/map_volume.hpp"
#include "agents/ceph/requests.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace {

constexpr const char* kHelp =
    "Usage: wardom-ceph map   map the state volume, as [ceph] in wardom.toml says\n"
    "       wardom-ceph ask   serve one request of wardomd or wardomctl from standard input\n";

int answer_request() {
  const auto request = wardom::ceph::decode_request({std::istreambuf_iterator<char>(std::cin), {}});
  if (!request) {
    std::cerr << "wardom-ceph: standard input is no request\n";
    return wardom::kUsage;
  }
  // The caller reads both streams as one, and librados complains before it can be told not to.
  if (std::freopen("/dev/null", "w", stderr) == nullptr) return wardom::kFailed;
  std::cout << encode(wardom::ceph::serve(*request)) << std::flush;
  std::_Exit(wardom::kDone);  // librados still has its threads
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const auto action = words.size() == 1 ? words.front() : "";
  if (action == "ask") return answer_request();
  if (action != "map") {
    (action == "--help" ? std::cout : std::cerr) << kHelp;
    return action == "--help" ? wardom::kDone : wardom::kUsage;
  }
  const auto done = wardom::ceph::map_volume(wardom::kDefaultConfigFile);
  if (done) std::cout << done.value() << '\n';
  if (!done) std::cerr << "wardom-ceph: " << done.error().message << '\n';
  return done ? wardom::kDone : wardom::kFailed;
}
