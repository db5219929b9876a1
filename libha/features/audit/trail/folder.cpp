#include "libha/features/audit/trail/folder.hpp"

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

#include "libha/base/input/text.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::audit {
namespace {

constexpr std::size_t kSegmentDigits = 12;
constexpr std::string_view kSegmentSuffix = ".jsonl";
constexpr std::chrono::milliseconds kLockRetry{10};
constexpr int kLockAttempts = 200;

}  // namespace

std::vector<std::string> Folder::names_in(const std::filesystem::path& folder) const {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    names.push_back(at->path().filename());
  note_read(folder, error.value());
  return names;
}

std::vector<ChainName> Folder::chains_in(const std::filesystem::path& folder) const {
  std::vector<ChainName> chains;
  for (const auto& text : names_in(folder))
    if (auto name = ChainName::parse(text)) chains.push_back(std::move(*name));
  std::ranges::sort(chains);
  return chains;
}

std::string Folder::read(const std::filesystem::path& path, std::size_t most) const {
  std::ifstream file(path, std::ios::binary);
  auto bytes = input::read_bytes(file, most);
  if (!file.is_open() || file.bad()) note_read(path, errno);
  if (!bytes) return {};
  auto text = std::move(bytes).value();
  if (text.ends_with('\n')) text.pop_back();
  return text;
}

std::uint64_t Folder::size_of(const std::filesystem::path& path) const {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  note_read(path, error.value());
  return error ? 0 : size;
}

Folder Folder::guarded() const {
  auto copy = *this;
  if (!read_error_) copy.read_error_ = std::make_shared<std::string>();
  return copy;
}

void Folder::note_read(const std::filesystem::path& path, int error) const {
  if (error == 0 || error == ENOENT || error == ENOTDIR || error == EISDIR) return;
  if (read_error_ && read_error_->empty())
    *read_error_ = "cannot read " + path.native() + ": " + std::generic_category().message(error);
}

Result<void> Folder::all_read() const {
  if (read_error_ && !read_error_->empty()) return failure(*read_error_);
  return success();
}

std::string small_file(const std::filesystem::path& path, std::size_t most) {
  return Folder(path).read(path, most);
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
    const auto digits = std::from_chars(file.data(), file.data() + file.size(), first);
    if (first != 0 && digits.ptr == kSegmentSuffix) found.push_back({first, folder / file});
  }
  std::ranges::sort(found, {}, &Segment::first_seq);
  return found;
}

std::optional<ChainName> Folder::own() const { return ChainName::parse(read(root_ / "own")); }

Result<void> Folder::set_own(const ChainName& name) const {
  return proc::replace_file(root_ / "own", name.text() + "\n", proc::Flush::all);
}

std::optional<ChainKey> Folder::key(const ChainName& name) const {
  ChainKey bytes{};
  if (!read_hex(read(keys() / name.text()), bytes)) return std::nullopt;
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
