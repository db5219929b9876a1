#include "agents/keeper/options.hpp"

#include <unistd.h>

#include <string_view>

#include "agents/keeper/identity.hpp"
#include "agents/keeper/lease.hpp"
#include "agents/keeper/run_versions.hpp"
#include "libha/config/config.hpp"
#include "libha/config/running_copy.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/adapters/volume/watchdog/measurement.hpp"

#ifndef WARDOM_VERSION
#error "the build passes WARDOM_VERSION"
#endif

namespace wardom::keeper {
namespace {

constexpr const char* kHelp =
    "wardom-keeper: keeps this host's disk heartbeat and does wardomd's I/O on the volume\n"
    "\n"
    "  --config FILE   the cluster's configuration (default /etc/wardom/wardom.toml)\n"
    "  --host NAME     this host's name in it (default: as `uname -n` says; where the file\n"
    "                  has no such host, the one with this machine's addresses)\n"
    "  --socket PATH   where wardomd connects (default RUN-DIR/keeper.sock)\n"
    "  --run-dir DIR   what has to outlive the keeper, but not a boot (default /run/wardom)\n"
    "  --measurement FILE  this host's measured watchdog (default\n"
    "                  /var/lib/wardom/watchdog.json)\n"
    "  --replaces MACHINE-ID  the machine that had this host's id before is gone for good\n"
    "  --check         say whether a keeper would start here, and end; nothing is changed\n"
    "  --version, --help\n"
    "\n"
    "Stopping the keeper leaves guests running; but a host that holds a lease is reset unless\n"
    "a keeper comes back inside the window. Exit: 0 stopped, 1 cannot keep the heartbeat,\n"
    "2 wrong usage or configuration.\n";

struct Arguments {
  std::string config{kDefaultConfigFile};
  std::string host;
  std::string socket;
  std::string run_dir{"/run/wardom"};
  std::string measurement{watchdog::kDefaultMeasurement};
  std::string replaces;
};

std::string kept_config(const std::string& run_dir) { return run_dir + "/" + kKeeperConfigCopy; }

// `known`: this host's id, where its name and its addresses do not tell.
Result<Options> configured(const Arguments& arguments, const std::string& file,
                           std::optional<HostId> known = {}) {
  auto config = load_config(file);
  if (!config) return failure(config.error().message);
  const auto& c = config.value();
  Options options;
  options.config_text = proc::read_file(file).value_or("");
  const auto name = arguments.host.empty() ? own_name() : arguments.host;
  const auto* host = arguments.host.empty() ? own_host(c, name) : c.find_host(name);
  if (host == nullptr && known) host = c.find_host(*known);
  if (host == nullptr)
    return failure(file + ": no [[host]] has the name \"" + name +
                   "\", or both addresses of this machine; add it, or say --host NAME");
  options.host_name = host->name;
  options.self = host->id;
  options.domain = host->domain;
  options.volume_path = c.volume.path.string();
  options.volume_uuid = c.volume.uuid;
  options.cluster = c.cluster.name;
  options.disk_interval = c.timing.disk_interval;
  options.feed_window = c.timing.feed_window;
  options.guardian = c.find_domain(host->domain)->guardian;
  options.ride_out = c.volume.ride_out;
  if (c.watchdog.device) options.watchdog_device = c.watchdog.device->string();
  options.watchdog_timeout = c.watchdog.timeout;
  options.watchdog_lab = c.watchdog.lab;
  options.stay_up = c.watchdog.stay_up;
  options.measurement = arguments.measurement;
  if (!arguments.replaces.empty()) {
    options.replaces = parse_bits(arguments.replaces);
    if (!options.replaces)
      return failure("--replaces \"" + arguments.replaces +
                     "\": not a machine id (32 hexadecimal digits, as in /etc/machine-id)");
  }
  options.run_dir = arguments.run_dir;
  options.socket =
      arguments.socket.empty() ? arguments.run_dir + "/keeper.sock" : arguments.socket;
  return options;
}

// As which host an earlier keeper of this boot has left a lease; none: it has not, and nobody is
// reset if no keeper starts.
std::optional<HostId> host_with_lease(const std::string& run_dir) {
  const auto identity = proc::read_identity();
  const auto text = proc::read_file(run_dir + "/window");
  if (!identity || !text) return std::nullopt;
  const auto window = decode_window(*text, identity.value().boot_id);
  if (!window || (!window->ladder.lease && !window->ladder.rests)) return std::nullopt;
  const auto own = load_incarnation(run_dir, identity.value().boot_id);
  return own ? std::optional(own->self) : std::nullopt;
}

}  // namespace

Result<void> keep_config(const Options& options) {
  return proc::replace_file(kept_config(options.run_dir), options.config_text);
}

Result<std::variant<Options, Answer>> parse_options(int argc, char** argv) {
  Arguments arguments;
  bool checks = false;
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word == "--help" || word == "-h") return Answer{kHelp};
    if (word == "--version") return Answer{"wardom-keeper " WARDOM_VERSION "\n"};
    if (word == "--check") {
      checks = true;
      continue;
    }
    std::string* into = word == "--config"    ? &arguments.config
                        : word == "--host"    ? &arguments.host
                        : word == "--socket"  ? &arguments.socket
                        : word == "--run-dir" ? &arguments.run_dir
                        : word == "--measurement" ? &arguments.measurement
                        : word == "--replaces"    ? &arguments.replaces
                                              : nullptr;
    if (into == nullptr)
      return failure("unknown argument \"" + std::string(word) + "\"; see --help");
    if (i + 1 == argc) return failure(std::string(word) + " needs a value; see --help");
    *into = argv[++i];
  }
  auto options = configured(arguments, arguments.config);
  if (checks) {
    if (!options) return failure(options.error().message);
    if (auto known = check_run_versions(arguments.run_dir); !known) return known.error();
    return Answer{"a wardom-keeper would start here as host " +
                  std::to_string(options.value().self.value) + " (" + options.value().host_name +
                  ")\n"};
  }
  if (options) return std::move(options).value();
  const auto fault = options.error().message;
  const auto host = host_with_lease(arguments.run_dir);
  if (!host) return failure(fault);
  options = configured(arguments, kept_config(arguments.run_dir), host);
  if (!options) return failure(fault);
  options.value().config_fault = fault;
  return std::move(options).value();
}

}  // namespace wardom::keeper
