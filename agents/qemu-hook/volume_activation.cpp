#include "volume_activation.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <sstream>

#include "disk_lookup.hpp"
#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/guests/disks/resolve.hpp"

namespace wardom::hook {
namespace {

using VolumeNames = std::set<std::string>;

constexpr std::chrono::seconds kLvmTimeout{20};
constexpr std::chrono::seconds kHeaderTimeout{20};
constexpr std::size_t kMaxLvmOutput = std::size_t{64} * 1024;

Result<std::string> run_lvm(const Lvm& lvm, const std::string& command,
                            const VolumeNames& volumes) {
  if (volumes.empty()) return std::string();
  std::vector<std::string> words{lvm.program};
  std::istringstream split(command);
  for (std::string word; split >> word;) words.push_back(word);
  words.emplace_back(proc::kLvmWithoutHints);
  words.insert(words.end(), volumes.begin(), volumes.end());
  auto ran = proc::run_child(words, kLvmTimeout, {},
                             {.max_output = kMaxLvmOutput, .separate_errors = true});
  if (ran.code == 0) return std::move(ran.said);
  std::ranges::replace(ran.errors, '\n', ' ');
  const auto why = ran.start_error != 0 ? lvm.program + " cannot be run" : ran.errors;
  return failure("`" + words[1] + "` " + (ran.timed_out ? "does not end" : "fails: " + why) +
                 "; see `wardomctl doctor` on this host");
}

// A volume may be active only because its guest once ran here, and may have changed its kind since.
Result<void> activate(const Lvm& lvm, const VolumeNames& volumes) {
  const auto listed = run_lvm(lvm, "lvs --noheadings --options lv_full_name,lv_attr", volumes);
  if (!listed) return listed.error();
  VolumeNames plain, active;
  std::istringstream lines(listed.value());
  for (std::string name, letters; lines >> name >> letters;) {
    const proc::VolumeAttributes volume(letters);
    if (volume.is_being_moved())
      return failure(name + " is being moved; let `pvmove` finish, or run `pvmove --abort`");
    if (!volume.is_plain())
      return failure(name + " is thin, cached, mirrored or has a snapshot, and would be damaged " +
                     "if it were active on two hosts; make it a linear volume without snapshots");
    plain.insert(name);
    if (volume.is_active()) active.insert(name);
  }
  if (auto done = run_lvm(lvm, "lvchange --refresh", active); !done) return done.error();
  // With lvmlockd, only a shared activation lets another host have it too.
  if (auto done = run_lvm(lvm, "lvchange --activate sy", plain); !done) return done.error();
  return success();
}

// With backing images, where their headers can be read.
std::vector<std::string> sources_of(guestdisks::GuestDisks guest) {
  const auto listed = [&] {
    std::string text;
    for (const auto& disk : guest.disks) text += disk.source + '\n';
    return text;
  };
  const auto resolved = look_up_in_child(
      [&] {
        guestdisks::resolve(std::span(&guest, 1), kHeaderTimeout);
        return listed();
      },
      kHeaderTimeout);
  std::vector<std::string> sources;
  std::istringstream lines(resolved.text.value_or(listed()));
  for (std::string source; std::getline(lines, source);) sources.push_back(source);
  return sources;
}

}  // namespace

std::optional<std::string> activate_volumes(std::string_view xml,
                                            const std::vector<std::string>& shared_paths,
                                            const Lvm& lvm) {
  const auto has_devices = std::ranges::any_of(
      shared_paths, [](const std::string& path) { return path.starts_with("/dev"); });
  const auto guest = has_devices ? guestdisks::disks_of(xml) : std::nullopt;
  if (!guest) return std::nullopt;
  // An image names its backing volume in a header, which can be read only once it is active.
  VolumeNames seen;
  for (;;) {
    VolumeNames volumes;
    for (const auto& source : sources_of(*guest))
      if (guestxml::is_below(source, shared_paths))
        if (const auto volume = proc::logical_volume_at(source, lvm.root);
            volume && seen.insert(volume->full_name()).second)
          volumes.insert(volume->full_name());
    if (volumes.empty()) return std::nullopt;
    if (const auto done = activate(lvm, volumes); !done)
      return "Wardom cannot activate the logical volumes of guest " + guest->name + ": " +
             done.error().message;
  }
}

}  // namespace wardom::hook
