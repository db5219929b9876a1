// `wardomctl setup-host`: what setup has each host do, itself included.
#pragma once

#include <iosfwd>

namespace wardom::setup {

inline constexpr const char* kHostCommand = "setup-host";

// Reads {"action", "request"}, and writes {"version"} with "reply" or "error".
void serve_request(std::istream& in, std::ostream& out);

}  // namespace wardom::setup
