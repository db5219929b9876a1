// The source "libvirt": what each running guest uses.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "libha/port/health_source.hpp"

namespace wardom::collector {

// Its connection is read-only. It has one call under way at most, so it can never occupy more than
// one of libvirtd's workers. `run_dir`: where libvirt/qemu/NAME.pid are.
std::unique_ptr<port::HealthSource> make_guest_source(std::string uri,
                                                      const std::filesystem::path& run_dir);

}  // namespace wardom::collector
