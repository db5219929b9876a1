// wardomd: judges, decides and recovers for one host of a detection domain.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <string>

#include "agents/wardomd/daemon.hpp"
#include "libha/config/running_copy.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/base/text/help.hpp"

namespace {

using wardom::kFailed;
using wardom::kUsage;

int fail(int code, const std::string& message) {
  std::fprintf(stderr, "wardomd: %s\n", message.c_str());
  return code;
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);  // a log whose reader is gone
  std::string config_file = wardom::kDefaultConfigFile;
  wardom::daemon::DaemonOptions options;
  options.host = wardom::own_name();
  options.keeper_socket = "/run/wardom/keeper.sock";
  options.control_socket = "/run/wardom/wardomd.sock";
  options.alert_socket = "/run/wardom-alerts/socket";
  options.protected_list = "/var/lib/wardom/protected";
  options.archive = "/var/lib/wardom/recoveries.jsonl";
  options.reports = "/var/lib/wardom/reports";
  options.libvirt_uri = "qemu:///system";
  options.corosync_conf = wardom::corosync_conf::kCorosyncConf;
  CLI::App app{"Judges the hosts of a detection domain and brings a dead host's guests back."};
  app.formatter(std::make_shared<wardom::HelpFormatter>());
  app.set_version_flag("--version", "wardomd " WARDOM_VERSION);
  app.add_option("--config", config_file, "Configuration file")->capture_default_str();
  const auto* named = app.add_option("--host", options.host, "Own name in the configuration");
  app.add_option("--keeper-socket", options.keeper_socket)->capture_default_str();
  app.add_option("--socket", options.control_socket)->capture_default_str();
  app.add_option("--alert-socket", options.alert_socket)->capture_default_str();
  app.add_option("--protected-list", options.protected_list)->capture_default_str();
  app.add_option("--archive", options.archive)->capture_default_str();
  app.add_option("--reports", options.reports)->capture_default_str();
  app.add_option("--libvirt", options.libvirt_uri, "libvirt URI")->capture_default_str();
  app.add_option("--corosync-conf", options.corosync_conf)->capture_default_str();
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : kUsage;
  }
  const auto text = wardom::read_config_file(config_file);
  if (!text) return fail(kUsage, text.error().message);
  auto config = wardom::parse_config(text.value(), config_file);
  if (!config) return fail(kUsage, config.error().message);
  options.config = std::move(config).value();
  options.config_file = config_file;
  if (named->count() == 0)
    if (const auto* self = wardom::own_host(options.config, options.host);
        self != nullptr && self->name != options.host) {
      std::fprintf(stderr,
                   "wardomd: no [[host]] has the name \"%s\": this is %s, by its addresses\n",
                   options.host.c_str(), self->name.c_str());
      options.host = self->name;
    }
  const auto copy =
      std::filesystem::path(options.control_socket).replace_filename(wardom::kDaemonConfigCopy);
  auto daemon = wardom::daemon::Daemon::create(std::move(options));
  if (!daemon) return fail(kUsage, daemon.error().message);
  // For `wardomctl config push`, to which no copy is better than an earlier daemon's.
  if (!wardom::proc::replace_file(copy, text.value())) ::unlink(copy.c_str());
  daemon.value()->run();
  // Adapters' threads may sit in calls that outlast the daemon (libvirt): nothing that is left
  // needs an orderly end, and a stop must not hang.
  std::fflush(nullptr);
  ::_exit(0);
}
