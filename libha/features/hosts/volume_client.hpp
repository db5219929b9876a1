// Has wardom-volume@.service run `wardomctl volume show`, `check`, `hold` or `resume` for an admin.
// wardomd cannot open the state volume, and its keeper writes no superblock for it (decision 0062).
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstddef>

#include "libha/features/service_client.hpp"

namespace wardom::daemon {

class VolumeClient : public ServiceClient {
 public:
  explicit VolumeClient(boost::asio::io_context& io)
      : ServiceClient(io, {"wardom-volume", "'wardom-volume@*'", "/run/wardom-volume.sock",
                           std::chrono::minutes{10}, std::size_t{15} * 1024 * 1024,
                           "wardom-volume.socket does not listen; root can start it with "
                           "`systemctl start wardom-volume.socket`, or run this command itself",
                           "too many commands wait for the state volume; try again"}) {}
};

}  // namespace wardom::daemon
