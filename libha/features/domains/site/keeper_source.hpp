// Cells through wardom-keeper's survey socket (wire/survey_protocol.hpp). One thread.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <string>

#include "libha/features/domains/site/cell_source.hpp"

namespace wardom::site {

class KeeperSource final : public CellSource {
 public:
  static Result<std::unique_ptr<CellSource>> open(const std::string& keeper_socket,
                                                  const std::atomic<bool>& stop);
  explicit KeeperSource(const std::atomic<bool>& stop) : stop_(stop) {}

  [[nodiscard]] const Geometry& geometry() const override { return geometry_; }
  Result<std::vector<wire::CellView>> read(std::span<const Cell> cells) override;

 private:
  struct Connection {
    Connection();
    ~Connection();
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    int fd;
    wire::FrameReader frames;
  };
  Result<void> connect(const std::string& path);
  // Appends one whole answer.
  Result<void> receive(Connection& from, std::vector<wire::CellView>& cells);
  Result<wire::Bytes> next_frame(Connection& from);

  const std::atomic<bool>& stop_;
  std::list<Connection> connections_;
  wire::Bytes buffer_ = wire::Bytes(std::size_t{64} * 1024);
  Geometry geometry_;
};

inline OpenSource through_keeper(const std::string& keeper_socket) {
  return [keeper_socket](const auto& stop) { return KeeperSource::open(keeper_socket, stop); };
}

}  // namespace wardom::site
