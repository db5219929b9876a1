// The ssh flags that all commands which reach other hosts share.
#pragma once

#include <CLI/CLI.hpp>

#include "libha/admin/remote/transport.hpp"

namespace wardom::remote {

inline void add_ssh_flags(CLI::App& command, Options& options) {
  constexpr unsigned kMaxConnectTimeoutS = 600;
  options.may_ask = at_terminal();
  command
      .add_option("--ssh-user", options.user,
                  "Log in to the other hosts as this user; any but root needs sudo without a "
                  "password")
      ->capture_default_str();
  command.add_option("--ssh-config", options.config_file, "Instead of ~/.ssh/config, as ssh -F")
      ->check(CLI::ExistingFile);
  command.add_option("--ssh-timeout", options.connect_timeout_s, "Seconds for a host to answer")
      ->check(CLI::Range(1U, kMaxConnectTimeoutS))
      ->capture_default_str();
  command.add_option("--parallel", options.parallel, "Hosts to work on at once")
      ->check(CLI::Range(1U, kMaxParallel))
      ->capture_default_str();
}

}  // namespace wardom::remote
