// The socket through which wardomd reads other domains' cells for people
// (wire/survey_protocol.hpp). The keeper's loop only accepts. The reads have threads of their own,
// and pass no rollback guard: nothing is decided by them.
#pragma once

#include <poll.h>

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/lane.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/wire/survey_protocol.hpp"

namespace wardom::keeper {

class SurveyServer {
 public:
  SurveyServer() = default;
  ~SurveyServer();
  SurveyServer(const SurveyServer&) = delete;
  SurveyServer& operator=(const SurveyServer&) = delete;

  Result<void> listen(const std::string& keeper_socket);
  [[nodiscard]] pollfd watched() const { return {listener_, POLLIN, 0}; }
  // For one connection that waits.
  void serve(const disk::VolumeFile& volume);
  void refuse(const std::string& why) const;
  // The open connections begin no further read, and end.
  void end_all();

 private:
  int listener_{-1};
  std::string path_;
  std::shared_ptr<std::atomic<bool>> ended_{std::make_shared<std::atomic<bool>>(false)};
  disk::Lane lane_{"survey", wire::kSurveyConnections, wire::kSurveyConnections};
};

}  // namespace wardom::keeper
