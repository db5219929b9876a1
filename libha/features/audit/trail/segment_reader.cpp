#include "libha/features/audit/trail/segment_reader.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <limits>
#include <system_error>
#include <utility>

#include "libha/features/audit/trail/line.hpp"

namespace wardom::audit {

ForwardReader::ForwardReader(const std::filesystem::path& path)
    : file_(path, std::ios::binary), error_(file_.is_open() ? 0 : errno) {}

std::optional<RawLine> ForwardReader::next() {
  std::array<char, kMaxLineBytes + 2> buffer;
  file_.getline(buffer.data(), buffer.size());
  auto size = static_cast<std::size_t>(file_.gcount());
  if (file_.bad() && error_ == 0) error_ = errno;
  if (size == 0 || file_.bad()) return std::nullopt;
  if (file_.fail()) {
    file_.clear();
    file_.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
  } else if (!file_.eof()) {
    --size;  // the newline
  }
  return RawLine{std::string(buffer.data(), size), !file_.eof()};
}

BackwardReader::BackwardReader(std::filesystem::path path, std::optional<std::uint64_t> end)
    : path_(std::move(path)) {
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(path_, error);
  error_ = error.value();
  if (!error) start_ = std::min(size, end.value_or(size));
}

bool BackwardReader::read_block() {
  const auto size = std::min<std::uint64_t>(start_, kMaxLineBytes);
  if (size == 0) return false;
  std::string block(size, '\0');
  std::ifstream file(path_, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(start_ - size));
  if (!file.read(block.data(), static_cast<std::streamsize>(size))) {
    if (!file.eof()) error_ = errno;
    return false;
  }
  buffer_.insert(0, block);
  start_ -= size;
  return true;
}

std::optional<RawLine> BackwardReader::next() {
  if (buffer_.empty() && !read_block()) return std::nullopt;
  const bool complete = buffer_.back() == '\n';
  if (complete) buffer_.pop_back();
  auto newline = buffer_.rfind('\n');
  while (newline == std::string::npos && buffer_.size() <= kMaxLineBytes && read_block())
    newline = buffer_.rfind('\n');
  const auto begin = newline == std::string::npos ? 0 : newline + 1;
  RawLine line{buffer_.substr(begin), complete};
  buffer_.resize(begin);
  return line;
}

}  // namespace wardom::audit
