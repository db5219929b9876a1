#include "agents/keeper/survey_server.hpp"

#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <optional>
#include <utility>

#include "agents/keeper/cell_reads.hpp"
#include "agents/keeper/daemon_server.hpp"
#include "libha/adapters/volume/disk/cell_reader.hpp"

namespace wardom::keeper {
namespace {

class SurveyConnection {
 public:
  explicit SurveyConnection(int listener)
      : fd_(::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC)) {
    const timeval timeout{wire::kSurveyTimeout.count(), 0};
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
      ::setsockopt(fd_, SOL_SOCKET, option, &timeout, sizeof timeout);
  }
  ~SurveyConnection() {
    if (fd_ >= 0) ::close(fd_);
  }
  SurveyConnection(const SurveyConnection&) = delete;
  SurveyConnection& operator=(const SurveyConnection&) = delete;

  [[nodiscard]] bool is_allowed() const {
    std::int32_t pid = 0;
    return peer_is_allowed(fd_, pid);
  }

  // Does not block.
  void refuse(const std::string& why) const {
    [[maybe_unused]] const bool told = send(wire::RefusedMessage{why}, MSG_DONTWAIT);
  }

  // Until the other side closes, is silent, or says anything but a ReadRequest.
  void serve(const disk::VolumeFile& volume, const std::atomic<bool>& ended) {
    wire::CellView superblock;
    superblock.cell = wire::superblock_cell();
    superblock.state = wire::ExtentState::valid;
    superblock.payload = wire::encode_superblock({volume.geometry(), {}});
    if (!send(wire::ReadAnswer{{}, true, {std::move(superblock)}})) return;
    while (const auto request = next_request())
      if (!answer(*request, volume, ended)) return;
  }

 private:
  [[nodiscard]] bool send(const wire::KeeperMessage& message, int flags = 0) const {
    return send_bytes(wire::encode_frame(message, wire::kSurveyVersion), flags);
  }

  [[nodiscard]] bool send_bytes(wire::View bytes, int flags = 0) const {
    return ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL | flags) == std::ssize(bytes);
  }

  std::optional<wire::ReadRequest> next_request() {
    std::array<std::uint8_t, 4096> buffer{};
    auto frame = frames_.next();
    for (; !frame; frame = frames_.next()) {
      const auto got = ::recv(fd_, buffer.data(), buffer.size(), 0);
      if (got <= 0 || frames_.broken()) return std::nullopt;
      frames_.feed({buffer.data(), static_cast<std::size_t>(got)});
    }
    auto message = wire::decode_daemon_frame(*frame, wire::kSurveyVersion);
    auto* request = message ? std::get_if<wire::ReadRequest>(&message.value()) : nullptr;
    if (request == nullptr || request->cells.empty()) return std::nullopt;
    return std::move(*request);
  }

  // Frames are sent together, since each send wakes wardomd.
  [[nodiscard]] bool answer(const wire::ReadRequest& request, const disk::VolumeFile& volume,
                            const std::atomic<bool>& ended) const {
    constexpr std::size_t kSendAtBytes = std::size_t{64} * 1024;
    wire::Bytes frames;
    for (std::span<const Cell> left(request.cells); !left.empty();) {
      if (ended) {
        refuse("the volume is held or being opened anew; `wardomctl status` says why");
        return false;
      }
      const auto step = left.first(cells_per_answer(left, volume.layout()));
      left = left.subspan(step.size());
      auto views =
          disk::read_cells(*volume.io(), volume.geometry().volume_uuid, volume.layout(), step);
      const auto frame = wire::encode_frame(
          wire::ReadAnswer{request.ticket, left.empty(), std::move(views)}, wire::kSurveyVersion);
      frames.insert(frames.end(), frame.begin(), frame.end());
      if (!left.empty() && frames.size() < kSendAtBytes) continue;
      if (!send_bytes(frames)) return false;
      frames.clear();
    }
    return true;
  }

  int fd_;
  wire::FrameReader frames_;
};

}  // namespace

SurveyServer::~SurveyServer() {
  if (listener_ < 0) return;
  ::close(listener_);
  ::unlink(path_.c_str());
}

Result<void> SurveyServer::listen(const std::string& keeper_socket) {
  path_ = wire::survey_socket_path(keeper_socket);
  const auto listener = listen_privately(path_);
  if (!listener) return listener.error();
  listener_ = listener.value();
  return success();
}

void SurveyServer::serve(const disk::VolumeFile& volume) {
  const auto connection = std::make_shared<SurveyConnection>(listener_);
  if (connection->is_allowed() &&
      !lane_.submit([connection, volume, ended = ended_] { connection->serve(volume, *ended); }))
    connection->refuse("earlier reads of the state volume have not ended");
}

void SurveyServer::end_all() {
  *ended_ = true;
  ended_ = std::make_shared<std::atomic<bool>>(false);
}

void SurveyServer::refuse(const std::string& why) const {
  const SurveyConnection connection(listener_);
  if (connection.is_allowed()) connection.refuse(why);
}

}  // namespace wardom::keeper
