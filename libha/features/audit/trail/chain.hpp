// The files of one chain, this host's own or a copy. Nothing is cached, since wardomd and wardomctl
// both append. Lines reach the disk before the head record that names them.
//
// Within a segment, time never goes back. A new one begins when it does, after kSegmentBytes, and
// after kSegmentMs; so a chain and its copies have the same files.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/features/audit/trail/folder.hpp"
#include "libha/features/audit/trail/line.hpp"

namespace wardom::audit {

inline constexpr std::uint64_t kSegmentBytes = std::uint64_t{256} * 1024;
inline constexpr std::int64_t kDayMs = std::int64_t{24} * 3600 * 1000;
inline constexpr std::int64_t kSegmentMs = 7 * kDayMs;

class Chain {
 public:
  // Where the next line goes.
  struct End {
    Head head{};  // by the head record or by the last authentic line, whichever is further
    bool has_record{false};
    std::uint64_t torn_bytes{0};  // of an unfinished line that the head record does not name
    bool open_line{false};        // the last segment ends without a newline, and not for that
  };

  // nullopt: it has no folder, or no key.
  static std::optional<Chain> open(const Folder& folder, const ChainName& name);
  // Also mends a chain that has lost its key. Lines that are there stay.
  static Result<Chain> create(const Folder& folder, const ChainName& name, const ChainKey& key,
                              std::uint64_t first_seq);

  const ChainName& name() const { return name_; }
  const ChainKey& key() const { return key_; }
  std::vector<Segment> segments() const { return folder_.segments(name_); }

  // nullopt: it is missing, or not authentic.
  std::optional<Head> record() const;
  End end() const;
  // What is on stable storage for certain.
  Head head() const;
  // The authentic lines after entry `seq`, up to entry `last`: about `bytes` of them, at least one.
  std::vector<Line> lines_after(std::uint64_t seq, std::uint64_t last, std::size_t bytes) const;
  // nullopt: that entry is not here.
  std::optional<std::string> hash_at(std::uint64_t seq) const;
  // Of its last authentic line; 0: it has none.
  std::uint64_t last_seq_in(const Segment& segment) const;

  // Drops a torn line first. Without lines, it only brings the head record up to date.
  // After an error, end() tells how many of the lines are there.
  Result<void> append(const End& end, std::span<const Line> lines) const;
  // For a copy, before the lines that follow them: these entries have expired at its source.
  Result<void> skip(End& end, Range range) const;
  // Removes the segments that lie before that entry.
  Result<void> expire_before(std::uint64_t seq) const;
  Result<void> remove() const;

 private:
  Chain(Folder folder, ChainName name, const ChainKey& key)
      : folder_(std::move(folder)), name_(std::move(name)), key_(key) {}
  Result<void> write_record(const Head& head) const;

  Folder folder_;
  ChainName name_;
  ChainKey key_;
};

// The time of a segment's first line; nullopt: that is no entry.
std::optional<std::int64_t> first_time_of(const Segment& segment);

}  // namespace wardom::audit
