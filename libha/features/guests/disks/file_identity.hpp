// What tells a file from any other that has had or will have its path. Each text
// is one word, and empty if there is no such file. Blocks.
#pragma once

#include <string>

namespace wardom::disk_copy {

// Inode and birth time, or without birth times its file handle. Also empty if there is neither.
std::string identity_of(const std::string& path);
// Changes with every write.
std::string version_of(const std::string& path);
// Of the folder that holds `path`. Changes with what is mounted there, and not with a reboot.
std::string folder_identity_of(const std::string& path);

// A dangling link counts too.
bool path_is_free(const std::string& path);

}  // namespace wardom::disk_copy
