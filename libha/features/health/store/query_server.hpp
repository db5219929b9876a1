// The socket on which wardom-health answers requests for its history, in the protocol of the
// control socket. It has a thread of its own.
#pragma once

#include <filesystem>
#include <memory>

#include "libha/core/base/result.hpp"
#include "libha/features/health/protocol/history_paths.hpp"
#include "libha/features/health/store/recorder.hpp"

namespace wardom::health_store {

class QueryServer {
 public:
  // `recorder` outlives the server. The socket's folder is made if it is missing.
  // Error: the socket cannot be made, or another process answers on it.
  static Result<std::unique_ptr<QueryServer>> start(
      Recorder& recorder, const std::filesystem::path& socket = health::kHistorySocket);
  ~QueryServer();
  QueryServer(const QueryServer&) = delete;
  QueryServer& operator=(const QueryServer&) = delete;
  QueryServer(QueryServer&&) = delete;
  QueryServer& operator=(QueryServer&&) = delete;

 private:
  struct Parts;
  explicit QueryServer(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

}  // namespace wardom::health_store
