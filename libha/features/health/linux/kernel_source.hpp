// What the sources that read the kernel's files have in common.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/health/linux/sources.hpp"
#include "libha/features/health/linux/tree.hpp"
#include "libha/port/health_source.hpp"

namespace wardom::health_linux {

inline constexpr std::chrono::minutes kDiscoveryInterval{1};

class KernelSource : public port::HealthSource {
 public:
  KernelSource(std::string name, Tree tree) : name_(std::move(name)), tree_(std::move(tree)) {}
  std::string name() const final { return name_; }
  core::Sample read(Duration timeout) final;

 protected:
  const Tree& tree() const { return tree_; }

 private:
  // Finds what there is to read, which may be costly: before the first reading, then once in
  // kDiscoveryInterval; in a copy of the kernel's files, before each reading.
  virtual void discover() {}
  virtual void fill(core::Sample& sample) = 0;

  std::string name_;
  Tree tree_;
  std::optional<std::chrono::steady_clock::time_point> discovered_;
};

using Source = std::unique_ptr<port::HealthSource>;

Source edac_source(const Tree& tree);
Source pcie_source(const Tree& tree);
Source throttle_source(const Tree& tree);
Source kernel_log_source(const Tree& tree);
Source diskstats_source(const Tree& tree, std::vector<std::string> shared_paths);
Source filesystem_source(const Tree& tree);
Source network_source(const Tree& tree, std::vector<std::string> link_addresses);
Source load_source(const Tree& tree);

// All of the above. Options::root is not looked at.
std::vector<Source> kernel_sources(const Tree& tree, const Options& options);

}  // namespace wardom::health_linux
