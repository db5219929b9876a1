// What is asked of a live migration, and what is told of it. Data only.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// How one libvirt job sends the memory. By pre-copy the guest arrives whole and paused. By
// post-copy it runs at the target first, and needs both hosts until its last page has arrived.
enum class MigrationMethod : std::uint8_t { pre_copy, post_copy };

enum class MigrationCause : std::uint8_t {
  command,
  pacemaker,
  maintenance,
  health,
  balance,
  network  // one of the guest's networks is down on its host
};
// Nobody has asked for this very migration: a host is emptied, or a guest goes home afterwards.
constexpr bool is_evacuation(MigrationCause cause) {
  return cause == MigrationCause::maintenance || cause == MigrationCause::health ||
         cause == MigrationCause::network;
}

enum class MigrationCompression : std::uint8_t { automatic, none, xbzrle, zstd };
inline constexpr unsigned kMaxMigrationStreams = 16;

// The limits of a guest's pause budget.
inline constexpr Duration kLeastMaxPause = std::chrono::milliseconds{10};
inline constexpr Duration kMostMaxPause = std::chrono::seconds{60};

// A part of each week, in local time.
struct TimeWindow {
  std::uint8_t days{0};          // on which it opens; bit 0: Monday
  std::chrono::minutes opens{};  // after midnight
  std::chrono::minutes length{};
  friend bool operator==(const TimeWindow&, const TimeWindow&) = default;
};

// How a host's local time follows from WallTime.
struct LocalClock {
  struct Change {  // such as the begin of daylight saving time
    WallTime at;
    std::chrono::seconds utc_offset{};
    friend bool operator==(const Change&, const Change&) = default;
  };
  std::chrono::seconds utc_offset{};
  std::optional<Change> next_change{};
  friend bool operator==(const LocalClock&, const LocalClock&) = default;
};

// What the daemon reads of its host for the queue. It is told again when it changes.
struct MigrationConditions {
  LinkRates link_mib{};
  LocalClock clock{};
  friend bool operator==(const MigrationConditions&, const MigrationConditions&) = default;
};

// The [migration] table of wardom.toml, as far as decisions go by it. Rates are MiB/s.
struct MigrationPolicy {
  Link link{Link::storage};
  bool link_fallback{false};       // the other link may be used while that one is down
  unsigned max{2};                 // jobs from one host at a time
  unsigned max_incoming{2};        // jobs to one host
  unsigned max_per_link{8};        // jobs of the whole domain on one link
  std::uint64_t bandwidth_mib{0};  // of each job; 0: no limit of its own
  std::uint64_t link_rate_mib{0};  // 0: the speed that the kernel reports for the interface
  unsigned reserve_percent{20};    // of a link, for heartbeats and storage
  Duration max_pause{std::chrono::seconds{1}};  // of guests that have no budget of their own
  bool auto_converge{true};
  Duration max_throttle_time{std::chrono::minutes{5}};
  unsigned streams{0};  // parallel connections of each job; 0: "auto"
  MigrationCompression compression{MigrationCompression::automatic};
  bool post_copy{false};  // for guests that have no setting of their own
  // Post-copy is used also on versions that have post_copy_faults().
  bool accept_post_copy_risk{false};
  unsigned retries{2};
  std::vector<TimeWindow> windows{};  // for migrations that are not urgent; none: any time
  Duration verify_timeout{std::chrono::seconds{60}};
};

// What a Pacemaker resource says in the place of wardom.toml. Nothing here turns encryption off.
struct MigrationOverrides {
  std::string uri{};           // of the target's libvirtd
  std::string data_uri{};      // tcp://HOST[:PORT], where QEMU sends to
  std::uint16_t data_port{0};  // at the address of wardom.toml; 0: libvirt chooses
  bool encrypt{false};
  std::string tls_name{};  // in the target's certificate
  std::optional<bool> post_copy{};
  bool auto_converge{false};
  unsigned streams{0};
  std::optional<MigrationCompression> compression{};
  friend bool operator==(const MigrationOverrides&, const MigrationOverrides&) = default;
};

// Of one job. What a request leaves unset is filled from the guest's settings and the policy before
// the job is ordered.
struct MigrationSpec {
  MigrationCause cause{MigrationCause::command};
  std::string by{};  // the person who asked
  MigrationMethod method{MigrationMethod::pre_copy};
  // A pre-copy job that does not converge may be followed by a post-copy job.
  std::optional<bool> allow_post_copy{};
  std::optional<Duration> max_pause{};
  std::optional<Link> link{};
  std::uint64_t rate_mib{0};              // at the job's begin; 0: no limit
  std::vector<std::string> copy_disks{};  // target names, such as "vdb", of disks to copy
  bool in_window{false};                  // not urgent: it begins only in a time window
  std::vector<DiskImage> copy_images{};   // the disks of `copy_disks`
  // Of post-copy: no job is begun. One that has switched is resumed, any other is aborted.
  bool continues{false};
  MigrationOverrides overrides{};
  std::string why{};  // of balancing: the planner's sentence
};

// A request makes one `queued`, then `began` for each attempt and `retrying` between two, and one
// `done` or `failed`. `lost` says that the guest has lost its memory, in `guest` and `why` alone.
// It precedes `failed`, or follows it if the request's time was over first. `queued` after `began`:
// the attempt found the guest busy, and does not count.
struct MigrationEvent {
  enum class Kind : std::uint8_t { queued, began, retrying, done, failed, lost };
  Kind kind{Kind::queued};
  GuestId guest;
  std::string name{};
  HostId to{kNoHost};  // kNoHost: not chosen yet
  MigrationSpec spec{};
  std::string why{};  // what it waits for, or why it has failed
  // Of `failed`: why an evacuation needs it no more, which is no failure; otherwise empty.
  std::string withdrawn{};
};

// A request in the queue of its guest's host.
struct QueuedMigration {
  GuestId guest;
  std::string name{};
  HostId to{kNoHost};  // kNoHost: not chosen yet
  MigrationSpec spec{};
  std::size_t place{0};     // from 1; 0: an attempt is in progress
  unsigned attempts{0};     // that have begun
  std::string waits_for{};  // completes "it waits for"; empty while an attempt is in progress
};

// A reading of libvirt's job at the source. The last one may follow the job's ActDone, and so the
// event `done`, by some hundred milliseconds.
struct MigrationProgress {
  GuestId guest;
  MigrationMethod method{MigrationMethod::pre_copy};
  bool encrypted{false};
  bool stalled{false};    // it has not come nearer to its end for a while
  bool completed{false};  // the last reading of a job that has succeeded
  Duration elapsed{};
  std::uint64_t total_bytes{0};  // of memory and copied disks
  std::uint64_t sent_bytes{0};
  std::uint64_t remaining_bytes{0};
  std::uint64_t bytes_per_second{0};
  std::uint64_t dirty_bytes_per_second{0};
  std::uint32_t passes{0};
  unsigned throttle_percent{0};
  std::optional<Duration> time_left{};
  std::optional<WallTime> paused_at{};  // when the guest's processors stopped at the source
  std::optional<Duration> downtime{};   // libvirt's own figure, without the hand-over
  std::string action{};                 // the steering's last step, for people
  bool advances{false};                 // see PostCopyAdvanced
};

}  // namespace wardom::core
