#include "libha/base/proc/hook_refusals.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <fstream>
#include <sstream>
#include <utility>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::proc {
namespace {

// One line for each: time, operation, guest and reason, with tabs between them. Once the file is
// this large a refusal is only counted, by an empty line; and at last not even that.
constexpr const char* kHookRefusalsFile = "/hook-refusals";
constexpr off_t kMaxDetailedBytes = off_t{64} * 1024;
constexpr off_t kMaxCountedBytes = off_t{1024} * 1024;
constexpr std::size_t kMaxRefusalFieldBytes = 512;

}  // namespace

void leave_hook_refusal(const std::string& run_dir, std::string_view operation,
                        std::string_view guest, std::string_view reason) {
  const Descriptor file(::open((run_dir + kHookRefusalsFile).c_str(),
                               O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600));
  struct stat status{};
  if (::fstat(file.get(), &status) != 0 || status.st_size >= kMaxCountedBytes) return;
  std::string line;
  if (status.st_size < kMaxDetailedBytes) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    line = std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
    for (const auto field : {operation, guest, reason}) {
      line += '\t';
      for (const char c : first_bytes(field, kMaxRefusalFieldBytes))
        line += c == '\t' || c == '\n' ? ' ' : c;
    }
  }
  line += '\n';
  [[maybe_unused]] const auto written = ::write(file.get(), line.data(), line.size());
}

std::vector<HookRefusal> take_hook_refusals(const std::string& run_dir) {
  const auto path = run_dir + kHookRefusalsFile;
  const auto taken = path + ".taken";
  std::vector<HookRefusal> refusals;
  std::uint64_t counted = 0;
  std::ifstream file(taken);
  for (std::string line; std::getline(file, line);) {
    std::istringstream fields(line);
    HookRefusal refusal;
    (fields >> refusal.unix_ms).ignore();
    std::getline(fields, refusal.operation, '\t');
    std::getline(fields, refusal.guest, '\t');
    if (std::getline(fields, refusal.reason))
      refusals.push_back(std::move(refusal));
    else
      ++counted;
  }
  if (counted > 0)
    refusals.push_back({.operation = "any", .reason = "too many to keep each", .count = counted});
  if (::rename(path.c_str(), taken.c_str()) != 0 && file.is_open()) ::unlink(taken.c_str());
  return refusals;
}

}  // namespace wardom::proc
