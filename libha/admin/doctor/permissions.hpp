// What a user who is not root may read on this host.
#pragma once

#include <filesystem>

namespace wardom::doctor {

// The user is not root, and this is a configured host, or may be one.
bool is_user_of_host();
// The user is not root, and the permissions of that file, or of a folder above it, keep them out.
bool is_denied(const std::filesystem::path& file);

}  // namespace wardom::doctor
