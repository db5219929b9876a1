#include "libha/features/health/linux/kernel_source.hpp"

#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {

core::Sample KernelSource::read(Duration /*timeout*/) {
  const auto now = std::chrono::steady_clock::now();
  if (!tree_.live() || !discovered_ || now - *discovered_ >= kDiscoveryInterval) {
    discover();
    discovered_ = now;
  }
  core::Sample sample{.source = name_};
  fill(sample);
  if (sample.parts.size() > core::kMaxSampleParts) {
    reject(sample, std::to_string(sample.parts.size()) + " parts: only the first " +
                       std::to_string(core::kMaxSampleParts) + " are judged");
    sample.parts.resize(core::kMaxSampleParts);
  }
  return sample;
}

std::vector<Source> kernel_sources(const Tree& tree, const Options& options) {
  std::vector<Source> all;
  all.push_back(edac_source(tree));
  all.push_back(pcie_source(tree));
  all.push_back(throttle_source(tree));
  all.push_back(kernel_log_source(tree));
  all.push_back(diskstats_source(tree, options.shared_paths));
  all.push_back(filesystem_source(tree));
  all.push_back(network_source(tree, options.link_addresses));
  all.push_back(load_source(tree));
  return all;
}

std::vector<Source> fast_sources(const Options& options) {
  return kernel_sources(Tree(options.root), options);
}

}  // namespace wardom::health_linux
