// Where a host keeps the trail:
//
//   audit/own                     the name of the chain that this host appends to
//   audit/lock                    held by whoever changes that chain
//   audit/HOST.ID/head            how far the chain reaches
//   audit/HOST.ID/SEQ.jsonl       a segment, named by its first entry
//   audit-keys/HOST.ID            the chain's key: apart, so that audit/ can be handed on
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/audit/trail/line.hpp"

namespace wardom::audit {

inline constexpr const char* kDefaultFolder = "/var/lib/wardom/audit";

struct Segment {
  std::uint64_t first_seq{0};
  std::filesystem::path path;
};

class Folder {
 public:
  explicit Folder(const std::filesystem::path& root)
      : root_(root.has_filename() ? root : root.parent_path()) {}

  const std::filesystem::path& root() const { return root_; }
  std::filesystem::path keys() const { return root_.native() + "-keys"; }
  std::filesystem::path path_of(const ChainName& name) const { return root_ / name.text(); }
  // The chain's folder while it is made or removed.
  std::filesystem::path staged(const ChainName& name) const {
    return root_ / (name.text() + ".tmp");
  }
  std::filesystem::path segment_path(const ChainName& name, std::uint64_t first_seq) const;

  // These are sorted, and empty where nothing can be read.
  std::vector<ChainName> chains() const;
  std::vector<ChainName> chains_with_keys() const;
  std::vector<Segment> segments(const ChainName& name) const;

  std::optional<ChainName> own() const;
  Result<void> set_own(const ChainName& name) const;
  std::optional<ChainKey> key(const ChainName& name) const;

  // As small_file(), and 0 for the size of a file that is missing.
  std::string read(const std::filesystem::path& path, std::size_t most = kMaxLineBytes) const;
  std::uint64_t size_of(const std::filesystem::path& path) const;

  // A file that cannot be read at the moment looks like one that was removed. Whoever acts on what
  // it has read uses this copy, for one operation on one thread: it keeps the first read error,
  // and after that its chains write nothing.
  Folder guarded() const;
  // `error`: an errno. Those that say that there is no such file are ignored, as is 0.
  void note_read(const std::filesystem::path& path, int error) const;
  Result<void> all_read() const;

  // Makes the two folders, but not their parent.
  Result<void> make() const;
  // Makes them too. Waits two seconds at most.
  Result<proc::Descriptor> lock() const;

 private:
  std::vector<std::string> names_in(const std::filesystem::path& folder) const;
  std::vector<ChainName> chains_in(const std::filesystem::path& folder) const;

  std::filesystem::path root_;
  std::shared_ptr<std::string> read_error_;  // nullptr: not guarded
};

// Without its last newline. Empty where it cannot be read, or has more than `most` bytes.
std::string small_file(const std::filesystem::path& path, std::size_t most = kMaxLineBytes);
// "cannot write PATH: " and errno's text.
std::string write_error(const std::filesystem::path& path);

}  // namespace wardom::audit
