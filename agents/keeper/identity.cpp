#include "agents/keeper/identity.hpp"

#include <sys/random.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

#include "agents/keeper/run_versions.hpp"
#include "libha/core/base/check.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::keeper {
namespace {

constexpr const char* kStaysUp = "stays-up";

std::string kept_path(const std::string& run_dir) { return run_dir + "/incarnation"; }

}  // namespace

std::optional<KeptIncarnation> load_incarnation(const std::string& run_dir,
                                                const Bits128& boot_id) {
  std::ifstream file(kept_path(run_dir));
  std::string first;
  std::string boot, volume, id;
  std::uint64_t number = 0;
  std::uint16_t self = 0;
  if (!std::getline(file, first) || first != kIncarnationLine) return std::nullopt;
  if (!(file >> boot >> volume >> self >> number >> id)) return std::nullopt;
  std::string stays;  // absent in older ones
  file >> stays;
  const auto boot_bits = parse_bits(boot);
  const auto volume_bits = parse_bits(volume);
  const auto id_bits = parse_bits(id);
  if (!boot_bits || !volume_bits || !id_bits || *boot_bits != boot_id) return std::nullopt;
  return KeptIncarnation{*boot_bits, *volume_bits, HostId{self}, {number, *id_bits},
                         stays == kStaysUp};
}

Result<void> save_incarnation(const std::string& run_dir, const KeptIncarnation& kept) {
  std::ostringstream text;
  text << kIncarnationLine << '\n'
       << to_uuid(kept.boot_id) << '\n'
       << to_uuid(kept.volume) << '\n'
       << kept.self.value << ' ' << kept.incarnation.number << ' ' << to_hex(kept.incarnation.id)
       << (kept.stays_up ? std::string(" ") + kStaysUp : std::string()) << '\n';
  return proc::replace_file(kept_path(run_dir), text.str(), proc::Flush::content);
}

Result<std::optional<Incarnation>> load_released(const std::string& run_dir,
                                                 const Bits128& boot_id) {
  const auto path = run_dir + "/released";
  std::ifstream file(path);
  if (!file.is_open() && ::access(path.c_str(), F_OK) != 0) return std::optional<Incarnation>{};
  std::string first, boot, id, end;
  std::uint64_t number = 0;
  if (std::getline(file, first) && first == kReleasedLine &&
      file >> boot >> number >> id >> end && end == "end") {
    const auto boot_bits = parse_bits(boot);
    const auto id_bits = parse_bits(id);
    if (boot_bits && id_bits && *boot_bits != boot_id) return std::optional<Incarnation>{};
    if (boot_bits && id_bits) return std::optional(Incarnation{number, *id_bits});
  }
  return failure(path + ": cannot be read, so it is not known which incarnation is over; reboot "
                        "this host");
}

Result<void> save_released(const std::string& run_dir, const Bits128& boot_id,
                           const Incarnation& incarnation) {
  std::ostringstream text;
  text << kReleasedLine << '\n'
       << to_uuid(boot_id) << ' ' << incarnation.number << ' ' << to_hex(incarnation.id)
       << " end\n";
  return proc::replace_file(run_dir + "/released", text.str(), proc::Flush::content);
}

std::optional<KeptDaemon> load_daemon(const std::string& run_dir, const Bits128& boot_id) {
  std::ifstream file(run_dir + "/daemon");
  std::string first, boot;
  KeptDaemon kept;
  if (!std::getline(file, first) || first != kDaemonLine) return std::nullopt;
  if (!(file >> boot >> kept.epoch.value >> kept.run >> kept.pid >> kept.start_time))
    return std::nullopt;
  const auto boot_bits = parse_bits(boot);
  if (!boot_bits || *boot_bits != boot_id) return std::nullopt;
  kept.boot_id = *boot_bits;
  return kept;
}

Result<void> save_daemon(const std::string& run_dir, const KeptDaemon& kept) {
  std::ostringstream text;
  text << kDaemonLine << '\n'
       << to_uuid(kept.boot_id) << ' ' << kept.epoch.value << ' ' << kept.run << ' ' << kept.pid
       << ' ' << kept.start_time << '\n';
  return proc::swap_file(run_dir + "/daemon", text.str());
}

Bits128 random_bits() {
  Bits128 bits;
  WARDOM_CHECK(::getrandom(bits.bytes.data(), bits.bytes.size(), 0) ==
               static_cast<ssize_t>(bits.bytes.size()));
  return bits;
}

}  // namespace wardom::keeper
