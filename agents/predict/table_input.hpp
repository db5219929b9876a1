// The text of a table: from a file or standard input, plain or compressed with xz.
#pragma once

#include <cstddef>
#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::predict {

inline constexpr std::size_t kMaxTableBytes = std::size_t{1} << 30;  // also once unpacked

struct TableText {
  std::string name{};  // for messages
  std::string text{};  // with LF
};

// `path`: "-" is standard input. The error names the file.
Result<TableText> read_table_text(const std::string& path);

}  // namespace wardom::predict
