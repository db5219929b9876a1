// What wardom-health was started with.
#pragma once

#include <filesystem>
#include <string>

#include "libha/config/config.hpp"
#include "libha/features/health/protocol/history_paths.hpp"

namespace wardom::collector {

inline constexpr const char* kSystemLibvirt = "qemu:///system";

struct Options {
  Config config{};
  std::string config_text{};
  HostConfig host{};  // this one
  std::string socket{};
  std::filesystem::path state_dir{};
  // Of other programs' pid files. Its own lock and socket are in wardom-health/ below it.
  std::filesystem::path run_dir{"/run"};
  std::string root{"/"};
  std::string smartctl{"smartctl"};
  std::string libvirt_uri{kSystemLibvirt};

  [[nodiscard]] std::filesystem::path own_run_dir() const { return run_dir / "wardom-health"; }
  [[nodiscard]] std::filesystem::path query_socket() const {
    return own_run_dir() / std::filesystem::path(health::kHistorySocket).filename();
  }
  [[nodiscard]] std::filesystem::path history_file() const {
    return state_dir / std::filesystem::path(health::kHistoryFile).filename();
  }
};

}  // namespace wardom::collector
