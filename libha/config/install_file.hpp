// Puts wardom.toml and the files that it names in place. Each write is atomic and durable, makes
// missing folders, leaves a symbolic link a link, and leaves a draft called PATH.new alone.
#pragma once

#include <string>

#include "libha/core/base/result.hpp"

namespace wardom {

// A file that exists keeps its owner, and those of its permissions that `mode` has too.
Result<void> install_file(const std::string& path, const std::string& content, unsigned mode);
// It belongs to the caller and has mode 0600, whatever it replaces.
Result<void> install_secret(const std::string& path, const std::string& content);

// The present time as 20250131T120000Z.
std::string copy_stamp();
// Keeps what `path` held as the secret PATH.STAMP; as PATH.STAMP-2 and so on if that holds
// something else. Returns the name.
Result<std::string> keep_dated_copy(const std::string& path, const std::string& old_content,
                                    const std::string& stamp);

}  // namespace wardom
