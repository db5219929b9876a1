// What the tests of wardom-health's remedies share: a context with a clock of the test's.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "../contract/report_fixture.hpp"
#include "libha/features/health/remedies/remedy.hpp"

namespace wardom::health {

using report::eventually;
using report::Folder;

inline void put_file(const std::filesystem::path& path, const std::string& text) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path) << text;
  std::filesystem::permissions(
      path, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
}

inline std::string lines_of(const std::vector<std::string>& sentences) {
  std::string all;
  for (const auto& sentence : sentences) all += sentence + "\n";
  return all;
}

inline std::string lines_of(const std::vector<Trouble>& troubles) {
  std::string all;
  for (const auto& trouble : troubles)
    all += (trouble.note ? "note: " : "problem: ") + trouble.what + "\n";
  return all;
}

inline Guidance guidance_of(core::HealthState state) {
  return {.state = state, .in_force = true, .why = "fan 2 has stopped"};
}

inline Config nova_config(const std::string& keystone, const std::filesystem::path& folder) {
  Config config;
  config.health.mode = core::HealthMode::act;
  config.nova = Config::Nova{};
  config.nova->keystone = keystone;
  config.nova->user = "wardom";
  config.nova->password_file = folder / "password";
  put_file(config.nova->password_file, "open sesame\n");
  config.hosts.emplace_back().name = "n1";
  return config;
}

struct TestContext final : RemedyContext {
  std::optional<Heard> heard() const override {
    return guidance ? std::optional(Heard{*guidance, clock}) : std::nullopt;
  }
  Instant now() const override { return clock; }
  WallTime wall_time() const override { return {started.ms + whole_ms(clock.since_boot)}; }
  const std::atomic<bool>& stopping() const override { return stop; }
  void add_action(std::string sentence) override { actions.push_back(std::move(sentence)); }
  void set_troubles(std::vector<Trouble> now) override { troubles = std::move(now); }

  void step(Remedy& remedy, Duration later) {
    clock = clock + later;
    remedy.step(*this);
  }

  std::optional<Guidance> guidance;
  Instant clock{};
  WallTime started{whole_ms(std::chrono::system_clock::now().time_since_epoch())};
  std::atomic<bool> stop{false};
  std::vector<std::string> actions;
  std::vector<Trouble> troubles;
};

}  // namespace wardom::health
