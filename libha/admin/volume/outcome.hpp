// How the operations on a state volume report to their caller. They all block, and print nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "libha/core/base/result.hpp"

namespace wardom::volume_admin {

enum class ErrorKind : std::uint8_t {
  failed,   // the message says in which state the volume is left
  invalid,  // the request makes no sense for this volume
  refused,  // it would not be safe
};

struct AdminError {
  ErrorKind kind{ErrorKind::failed};
  std::string message;
};

template <class T>
using Outcome =
    boost::outcome_v2::basic_result<T, AdminError, boost::outcome_v2::policy::terminate>;

inline AdminError failed(std::string message) { return {ErrorKind::failed, std::move(message)}; }
inline AdminError invalid(std::string message) { return {ErrorKind::invalid, std::move(message)}; }
inline AdminError refused(std::string message) { return {ErrorKind::refused, std::move(message)}; }
inline AdminError repair_refused(const std::string& why) { return refused("not repaired: " + why); }

enum class Notice : std::uint8_t {
  status,        // a step of a change, or advice about it
  watching,      // slots are watched for heartbeats, which takes seconds
  audit_failed,  // the operation goes on, but the audit file lacks an entry
};

// Receives one line at a time, on the caller's thread.
using Progress = std::function<void(Notice, const std::string&)>;
// Polled while a change waits or copies. A change that is not committed yet is then undone.
using Cancelled = std::function<bool()>;

}  // namespace wardom::volume_admin
