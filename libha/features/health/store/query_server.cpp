#include "libha/features/health/store/query_server.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <future>
#include <system_error>
#include <thread>
#include <utility>

#include "libha/control/control_server.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::health_store {
namespace {

constexpr std::size_t kMaxQueryBytes = 16 * 1024;
constexpr std::size_t kMaxQueryConnections = 32;
constexpr std::chrono::seconds kAnswerTimeout{4};

// One request at a time, as the recorder answers them anyway.
boost::json::value reply_to(Recorder& recorder, const boost::json::object& request) {
  const auto promise = std::make_shared<std::promise<boost::json::value>>();
  auto reply = promise->get_future();
  recorder.ask(request, [promise](Result<boost::json::value> answer) {
    promise->set_value(answer ? control::reply_with(std::move(answer).value())
                              : control::reply_error(kFailed, answer.error().message));
  });
  if (reply.wait_for(kAnswerTimeout) == std::future_status::ready) return reply.get();
  return control::reply_error(kFailed, "the history is busy; ask again, or check its disk");
}

}  // namespace

struct QueryServer::Parts {
  boost::asio::io_context io;
  std::unique_ptr<control::ControlServer> server;
  std::thread thread;
};

Result<std::unique_ptr<QueryServer>> QueryServer::start(Recorder& recorder,
                                                        const std::filesystem::path& socket) {
  constexpr std::size_t kMaxSocketPathBytes = 107;
  if (socket.native().size() > kMaxSocketPathBytes)
    return failure(socket.string() + ": the path is too long for a socket");
  std::error_code ignored;
  create_directories(socket.parent_path(), ignored);
  auto parts = std::make_unique<Parts>();
  auto server = control::ControlServer::create(
      parts->io, {socket, kMaxQueryBytes, kMaxQueryConnections},
      [&recorder](const boost::json::object& request, const control::Answer& answer) {
        answer(reply_to(recorder, request));
      });
  if (!server) return server.error();
  parts->server = std::move(server).value();
  parts->thread = std::thread([&io = parts->io] { io.run(); });
  return std::unique_ptr<QueryServer>(new QueryServer(std::move(parts)));
}

QueryServer::QueryServer(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

QueryServer::~QueryServer() {
  parts_->io.stop();
  parts_->thread.join();
}

}  // namespace wardom::health_store
