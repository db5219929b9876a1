// The kernel's files: this machine's, or a copy of them below a directory. Paths are relative, as
// in "sys/block".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"

namespace wardom::health_linux {

class Tree {
 public:
  explicit Tree(std::string root);
  // Only sys/, which is the directory `sys`, whatever that is called.
  static Tree of_sys(std::string sys);

  // The files are the running kernel's, so system calls tell of the same machine.
  bool live() const { return live_; }
  std::string path(const std::string& file) const;

  bool has(const std::string& file) const;
  // nullopt: it cannot be read, or is longer than 2 MiB.
  std::optional<std::string> text(const std::string& file) const;
  // Without its line end. Empty: it cannot be read.
  std::string line(const std::string& file) const;
  // nullopt: it cannot be read, or holds something else, which `sample` then names as rejected.
  std::optional<std::uint64_t> count(const std::string& file, core::Sample& sample) const;
  // Sorted, with "cpu2" before "cpu10".
  std::vector<std::string> names(const std::string& directory) const;
  // Where a symbolic link points, as it is written. Empty: it is none.
  std::string link(const std::string& file) const;

 private:
  std::string root_;  // without a slash at its end
  std::string sys_;
  bool live_{false};
};

}  // namespace wardom::health_linux
