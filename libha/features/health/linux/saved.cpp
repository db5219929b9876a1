#include "libha/features/health/linux/saved.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string_view>
#include <system_error>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/features/health/linux/kernel_source.hpp"
#include "libha/features/health/linux/tree.hpp"

namespace wardom::health_linux {
namespace {

Result<std::string> saved_text(const std::string& path) {
  std::ifstream file;
  if (path != "-") file.open(path, std::ios::binary);
  if (!file) return failure(std::generic_category().message(errno));
  auto bytes = input::read_bytes(path == "-" ? std::cin : file, kMaxDriveOutputBytes);
  return bytes ? input::decode_lines(std::move(bytes.value())) : bytes;
}

DriveOutput read_saved(const std::string& path, const std::string& source, const char* command,
                       DriveOutput (*parse)(std::string_view)) {
  const auto text = saved_text(path);
  auto output = text ? parse(text.value())
                     : DriveOutput{.sample = {.source = source, .failure = text.error().message}};
  auto& why = output.sample.failure;
  if (!why.empty())
    why = input::printable(path) + ": " + why + "; it should hold what `" + command + "` prints";
  return output;
}

}  // namespace

DriveOutput read_saved_smartctl(const std::string& path) {
  return read_saved(path, "smartctl", "smartctl --json --all DEVICE", parse_smartctl);
}

DriveOutput read_saved_nvme(const std::string& path) {
  return read_saved(path, "nvme", "nvme smart-log -o json DEVICE", parse_nvme_cli);
}

std::vector<core::Sample> read_saved_tree(const std::string& path) {
  const auto failed = [&path](const std::string& why) {
    return std::vector{core::Sample{.source = "sysfs",
                                    .failure = input::printable(path) + ": " + why +
                                               "; give a directory that holds sys/, such as /"}};
  };
  std::error_code error;
  if (!std::filesystem::is_directory(path, error))
    return failed(error ? error.message() : "is no directory");
  const Tree whole(path);
  const bool is_root = whole.has("sys/.") || whole.has("proc") || whole.has("dev/kmsg");
  std::vector<core::Sample> samples;
  for (const auto& source : kernel_sources(is_root ? whole : Tree::of_sys(path), {}))
    if (auto sample = source->read({}); !sample.absent) samples.push_back(std::move(sample));
  return samples.empty() ? failed("holds none of the kernel's files that tell of health") : samples;
}

}  // namespace wardom::health_linux
