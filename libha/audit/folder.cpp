#include "libha/audit/folder.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <fstream>
#include <string_view>
#include <system_error>
#include <thread>

#include "libha/input/text.hpp"
#include "libha/proc/replace_file.hpp"

namespace wardom::audit {
namespace {

constexpr std::size_t kSegmentDigits = 12;
constexpr std::string_view kSegmentSuffix = ".jsonl";
constexpr std::chrono::milliseconds kLockRetry{10};
constexpr int kLockAttempts = 200;

std::vector<std::string> names_in(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    names.push_back(at->path().filename());
  return names;
}

std::vector<ChainName> chains_in(const std::filesystem::path& folder) {
  std::vector<ChainName> chains;
  for (const auto& text : names_in(folder))
    if (auto name = ChainName::parse(text)) chains.push_back(std::move(*name));
  std::ranges::sort(chains);
  return chains;
}

}  // namespace

std::string small_file(const std::filesystem::path& path, std::size_t most) {
  std::ifstream file(path, std::ios::binary);
  auto read = input::read_bytes(file, most);
  if (!read) return {};
  auto text = std::move(read).value();
  if (text.ends_with('\n')) text.pop_back();
  return text;
}

std::string write_error(const std::filesystem::path& path) {
  const int error = errno;
  return "cannot write " + path.native() + ": " + std::generic_category().message(error);
}

std::filesystem::path Folder::segment_path(const ChainName& name, std::uint64_t first_seq) const {
  auto digits = std::to_string(first_seq);
  digits.insert(0, kSegmentDigits - std::min(kSegmentDigits, digits.size()), '0');
  return path_of(name) / digits.append(kSegmentSuffix);
}

std::vector<ChainName> Folder::chains() const { return chains_in(root_); }

std::vector<ChainName> Folder::chains_with_keys() const { return chains_in(keys()); }

std::vector<Segment> Folder::segments(const ChainName& name) const {
  std::vector<Segment> found;
  const auto folder = path_of(name);
  for (const auto& file : names_in(folder)) {
    std::uint64_t first = 0;
    const auto read = std::from_chars(file.data(), file.data() + file.size(), first);
    if (first != 0 && read.ptr == kSegmentSuffix) found.push_back({first, folder / file});
  }
  std::ranges::sort(found, {}, &Segment::first_seq);
  return found;
}

std::optional<ChainName> Folder::own() const { return ChainName::parse(small_file(root_ / "own")); }

Result<void> Folder::set_own(const ChainName& name) const {
  return proc::replace_file(root_ / "own", name.text() + "\n", proc::Flush::all);
}

std::optional<ChainKey> Folder::key(const ChainName& name) const {
  ChainKey bytes{};
  if (!read_hex(small_file(keys() / name.text()), bytes)) return std::nullopt;
  return bytes;
}

Result<void> Folder::make() const {
  for (const auto& folder : {root_, keys()})
    if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return failure(write_error(folder));
  return success();
}

Result<proc::Descriptor> Folder::lock() const {
  if (auto made = make(); !made) return made.error();
  const auto path = root_ / "lock";
  proc::Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.get() < 0) return failure(write_error(path));
  for (int attempt = 0; attempt < kLockAttempts; ++attempt) {
    if (::flock(file.get(), LOCK_EX | LOCK_NB) == 0) return {std::move(file)};
    std::this_thread::sleep_for(kLockRetry);
  }
  return failure("another process holds " + path.native());
}

}  // namespace wardom::audit
