// Compares libvirt's files of all guests with what they were when wardomd ceased to record. Of a
// running guest only the disks count, and of any other its whole definition. Blocks; one thread.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "libha/base/proc/abort_start.hpp"
#include "libha/core/model/guest_filter.hpp"

namespace wardom::keeper {

class GuestFiles {
 public:
  struct Paths {
    std::string baseline;  // outlives a boot, as a changed definition does
    std::string marker;    // kGuestsChangedSuffix
    std::string definitions{"/etc/libvirt/qemu"};
    std::string status{proc::kLibvirtPidDir};
  };
  explicit GuestFiles(Paths paths) : paths_(std::move(paths)) {}

  // The first call takes the baseline, unless an earlier keeper has left one.
  GuestFilter compare();
  // The last result until wardomd has removed the marker. Then the baseline is dropped.
  GuestFilter await_recording();

 private:
  static constexpr const char* kNone = "-";
  struct Digests {
    std::string definition{kNone};
    std::string disks{kNone};
    bool disks_changed{false};  // when it last ran
    friend bool operator==(const Digests&, const Digests&) = default;
  };
  using Guests = std::map<GuestId, Digests>;
  struct File {
    std::filesystem::file_time_type written;
    GuestId guest;
    std::string digest;
  };

  Guests read_guests();
  std::optional<Guests> load_baseline() const;
  void store_baseline(const Guests& guests) const;

  Paths paths_;
  std::map<std::filesystem::path, File> files_;
  std::optional<Guests> baseline_;
  GuestFilter changed_;
};

}  // namespace wardom::keeper
