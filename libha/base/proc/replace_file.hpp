// Small files that are replaced as a whole. Any thread; blocks for as long as the file system does.
#pragma once

#include <cstdint>
#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::proc {

// What is on stable storage when the call returns, where the file system has any.
enum class Flush : std::uint8_t {
  no,       // nothing, maybe
  content,  // the new content, before it takes the old one's place: which of them is found after a
            // crash is open
  all,      // the new content, in its place
};

// By rename(2) of `path` with `.new` behind it, which is taken for a crash's leftover if it is
// there: a reader, or a program that starts again, sees the old or the new file. Mode 0600.
// Error: the file's name, and why it cannot be written; the old file is as it was, but for `all`,
// where the new one may be in its place.
Result<void> replace_file(const std::string& path, const std::string& content,
                          Flush flush = Flush::no);

// The same for a small file that one process alone writes, and only its successor reads. The one
// before stays beside it, with `.spare` behind its name, and is written over by the next: so a file
// system that is full by then takes it all the same.
Result<void> swap_file(const std::string& path, const std::string& content);

// A change of names in the folder of `path` outlives a crash from now on.
Result<void> flush_folder_of(const std::string& path);

}  // namespace wardom::proc
