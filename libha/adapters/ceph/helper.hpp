// Runs wardom-ceph for one request. Any thread; blocks for the timeout at most.
#pragma once

#include <chrono>
#include <string>

#include "libha/adapters/ceph/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::ceph {

inline constexpr const char* kHelper = "/usr/libexec/wardom/wardom-ceph";

// cancel: as for proc::run_child().
Reply ask(Request request, std::chrono::milliseconds timeout, int cancel = -1);

// Wardom's own. Error: its key cannot be read.
Result<Login> login_of(const Config::Ceph& ceph);

// The cluster's name in StoreKeys and needs.
inline std::string store_name(const std::string& fsid) { return "ceph:" + fsid; }

}  // namespace wardom::ceph
