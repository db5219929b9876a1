// wardom-health: reads this host's hardware, load and services, judges them, and tells wardomd.
#include <malloc.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include "agents/health/once.hpp"
#include "agents/health/options.hpp"
#include "agents/health/service.hpp"
#include "libha/base/text/help.hpp"
#include "libha/control/client/control_client.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace {

int refuse(const std::string& message) {
  std::fprintf(stderr, "wardom-health: %s\n", message.c_str());
  return wardom::kUsage;
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
#ifdef __GLIBC__
  ::mallopt(M_ARENA_MAX, 2);  // twenty threads that mostly sleep need no heap each
#endif
  std::string config_file = wardom::kDefaultConfigFile;
  std::string host = wardom::own_name();
  bool once = false;
  bool json = false;
  wardom::collector::Options options{
      .socket = wardom::control::kDefaultSocket,
      .state_dir = std::filesystem::path(wardom::health::kHistoryFile).parent_path()};
  CLI::App app{"Reads this host's hardware, load and services, judges them, and tells wardomd."};
  app.formatter(std::make_shared<wardom::HelpFormatter>());
  app.set_version_flag("--version", "wardom-health " WARDOM_VERSION);
  const auto add = [&](const char* name, auto& into, const char* about) {
    app.add_option(name, into, about)->capture_default_str();
  };
  add("--config", config_file, "Configuration file");
  const auto* named = app.add_option("--host", host, "Own name in the configuration");
  add("--socket", options.socket, "wardomd's control socket");
  add("--state-dir", options.state_dir, "For the history, the findings and the site's disk model");
  add("--run-dir", options.run_dir, "Of the services' pid files, and of wardom-health/");
  add("--root", options.root, "Where sys/, proc/ and dev/ are");
  add("--smartctl", options.smartctl, "The program that reads the drives");
  add("--libvirt-uri", options.libvirt_uri, "libvirt URI");
  auto* single = app.add_flag("--once", once, "Read every source once, print, and end");
  app.add_flag("--json", json, "Print JSON")->needs(single);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? wardom::kDone : wardom::kUsage;
  }
  auto text = wardom::read_config_file(config_file);
  if (!text) return refuse(text.error().message);
  options.config_text = std::move(text).value();
  auto config = wardom::parse_config(options.config_text, config_file);
  if (!config) return refuse(config.error().message);
  options.config = std::move(config).value();
  const auto* self =
      named->count() == 0 ? wardom::own_host(options.config, host) : options.config.find_host(host);
  if (self == nullptr)
    return refuse(config_file + ": no [[host]] has the name \"" + host +
                  "\"; add this host, or give its name with --host");
  options.host = *self;
  const int code =
      once ? wardom::collector::run_once(options, json) : wardom::collector::run_service(options);
  // Threads may sit in drivers and in libvirt: static objects must outlast them.
  std::fflush(nullptr);
  ::_exit(code);
}
