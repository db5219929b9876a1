// What wardom-health does itself: it restarts a hung libvirtd, and has Nova empty this host. Each
// remedy has a thread of its own, so no call here waits for systemd or for OpenStack.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::health {

class RemedyThread;

class Remedies {
 public:
  // `host` is this host's entry in `config`; both are copied. What must outlive a restart is kept
  // in `state_dir`, in libvirtd-restarts.json and nova.json. For a new configuration, destroy this
  // object and make another.
  Remedies(const Config& config, const HostConfig& host, const std::filesystem::path& state_dir);
  // Breaks off requests to OpenStack, and waits for a restart of libvirtd that has begun.
  ~Remedies();
  Remedies(const Remedies&) = delete;
  Remedies& operator=(const Remedies&) = delete;
  Remedies(Remedies&&) = delete;
  Remedies& operator=(Remedies&&) = delete;

  // With each answer of wardomd. Nothing new is begun once it is three rounds old.
  void guide(const Guidance& guidance);
  // What has been done since the last call, for Report::actions.
  std::vector<std::string> take_actions();
  // What stands now, for Report::troubles.
  std::vector<Trouble> troubles() const;

 private:
  std::vector<std::unique_ptr<RemedyThread>> threads_;
};

}  // namespace wardom::health
