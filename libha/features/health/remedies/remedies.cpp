#include "libha/features/health/remedies/remedies.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libha/features/health/remedies/libvirt_remedy.hpp"
#include "libha/features/health/remedies/nova_remedy.hpp"
#include "libha/features/health/remedies/remedy_thread.hpp"

namespace wardom::health {
namespace {

constexpr int kGuidanceLastsRounds = 3;
constexpr Duration kGuidanceLastsAtLeast = std::chrono::seconds{5};

}  // namespace

Remedies::Remedies(const Config& config, const HostConfig& host,
                   const std::filesystem::path& state_dir) {
  if (config.health.mode == core::HealthMode::off) return;
  const auto run = [&](std::unique_ptr<Remedy> remedy) {
    threads_.push_back(std::make_unique<RemedyThread>(
        std::move(remedy),
        std::max(kGuidanceLastsRounds * config.health.interval, kGuidanceLastsAtLeast)));
  };
  if (config.health.restart_libvirt)
    run(std::make_unique<LibvirtRemedy>(config.health, state_dir / "libvirtd-restarts.json"));
  if (config.nova) run(std::make_unique<NovaRemedy>(config, host, state_dir / "nova.json"));
}

Remedies::~Remedies() = default;

void Remedies::guide(const Guidance& guidance) {
  for (const auto& thread : threads_) thread->guide(guidance);
}

std::vector<std::string> Remedies::take_actions() {
  std::vector<std::string> all;
  for (const auto& thread : threads_)
    for (auto& action : thread->take_actions()) all.push_back(std::move(action));
  return all;
}

std::vector<Trouble> Remedies::troubles() const {
  std::vector<Trouble> all;
  for (const auto& thread : threads_)
    for (auto& trouble : thread->troubles()) all.push_back(std::move(trouble));
  return all;
}

}  // namespace wardom::health
