// The source "services": daemons that hang, die, or are replaced again and again.
//
// A daemon is known by its pid file. One that ends in order removes it, and is then not watched:
// neither libvirtd's idle timeout nor an administrator's stop counts, nor the start after it.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libha/port/health_source.hpp"

namespace wardom::collector {

struct Service {
  std::string name;  // of its process, and of its file NAME.pid
  // Asks it something, and blocks for as long as it hangs. false: it has refused. One call at a
  // time, and only while the process lives, so that socket activation starts none.
  std::function<bool()> answers;
  Duration hung_after{std::chrono::seconds{5}};
};

// corosync, and libvirt's daemons if `libvirt_uri` is this host's system instance.
std::vector<Service> host_services(const std::string& libvirt_uri);

std::unique_ptr<port::HealthSource> make_service_source(std::vector<Service> services,
                                                        const std::filesystem::path& run_dir);

}  // namespace wardom::collector
