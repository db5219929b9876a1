// Reads a segment's lines in either direction, in bounded memory whatever the file holds. A line
// of more than kMaxLineBytes comes back cut, but still longer than that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

namespace wardom::audit {

struct RawLine {
  std::string text;
  bool complete{true};  // it ends with a newline
};

class ForwardReader {
 public:
  explicit ForwardReader(const std::filesystem::path& path);
  std::optional<RawLine> next();
  // The errno that has ended the reading, or 0.
  int error() const { return error_; }

 private:
  std::ifstream file_;
  int error_;
};

// Holds no descriptor between calls: a query has one for each chain.
class BackwardReader {
 public:
  // Reads the lines before byte `end`; nullopt: all.
  explicit BackwardReader(std::filesystem::path path, std::optional<std::uint64_t> end = {});
  std::optional<RawLine> next();
  // Where the line that was returned last begins.
  std::uint64_t position() const { return start_ + buffer_.size(); }
  // The errno of a read that has failed, or 0.
  int error() const { return error_; }

 private:
  bool read_block();

  std::filesystem::path path_;
  std::uint64_t start_{0};  // of buffer_ in the file
  std::string buffer_;
  int error_{0};
};

}  // namespace wardom::audit
