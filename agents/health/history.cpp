#include "agents/health/history.hpp"

#include <utility>

namespace wardom::collector {
namespace {

// wardomd's records are in the folder above the collector's own.
health_store::RecorderOptions recorder_options(const Options& options) {
  health_store::RecorderOptions recorder{.file = options.history_file(),
                                         .max_mib = options.config.health.history_mib};
  recorder.host = options.host.name;
  recorder.host_id = options.host.id;
  const auto above = (options.state_dir / "..").lexically_normal();
  recorder.recoveries = above / recorder.recoveries.filename();
  recorder.migrations = above / recorder.migrations.filename();
  return recorder;
}

}  // namespace

History::History(const Options& options)
    : socket_(options.query_socket()), recorder_(recorder_options(options)) {}

void History::listen() {
  if (server_) return;
  auto server = health_store::QueryServer::start(recorder_, socket_);
  socket_error_ = server ? "" : server.error().message;
  if (server) server_ = std::move(server).value();
}

void History::add_troubles(std::vector<health::Trouble>& troubles) const {
  if (auto trouble = recorder_.trouble()) troubles.push_back(std::move(*trouble));
  if (!socket_error_.empty())
    troubles.push_back({"the history cannot be asked for: " + socket_error_,
                        "see `journalctl -u wardom-health`", true});
}

}  // namespace wardom::collector
