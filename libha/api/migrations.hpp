// The commands that begin, follow and cancel live migrations.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "libha/api/command.hpp"
#include "libha/api/migration_record.hpp"
#include "libha/api/problems.hpp"

namespace wardom::api {

// ---- records ------------------------------------------------------------------------------------

struct MigrationProgress {
  std::int64_t elapsed_ms{0};
  std::uint64_t total_bytes{0};
  std::uint64_t sent_bytes{0};
  std::uint64_t remaining_bytes{0};
  std::uint64_t bytes_per_second{0};
  std::uint64_t dirty_bytes_per_second{0};
  std::uint32_t pass{1};
  unsigned throttle_percent{0};
  std::optional<std::int64_t> left_ms{};
  bool stalled{false};
  std::string action{};
};
BOOST_DESCRIBE_STRUCT(MigrationProgress, (),
                      (elapsed_ms, total_bytes, sent_bytes, remaining_bytes, bytes_per_second,
                       dirty_bytes_per_second, pass, throttle_percent, left_ms, stalled, action))
inline void json_keys(mapping::Keys<MigrationProgress>& keys) {
  keys.may_lack().null_if_default(&MigrationProgress::action);
}

struct Migration {
  history::MigrationRecord record{.id = "", .state = history::MigrationState::unknown};
  std::optional<MigrationProgress> progress{};  // while it is running
  std::string cause{};  // once read: the word of the record's cause, also one of a later release
};
BOOST_DESCRIBE_STRUCT(Migration, (), (cause, record, progress))
inline void json_keys(mapping::Keys<Migration>& keys) {
  keys.may_lack()
      .tolerate_wrong_values()
      .omit_default(&Migration::cause)
      .flatten(&Migration::record);
}

struct SilentHost {
  std::string host{};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(SilentHost, (), (host, why))

inline constexpr std::int64_t kUsualListedMigrations = 20;
inline constexpr std::int64_t kMostListedMigrations = 1000;

struct MigrationQuery {
  std::string about{};  // a guest's name or UUID, or the beginning of a migration's id
  std::optional<std::int64_t> last{};  // of a list: so many of those that have ended
  std::string cause{};                 // empty: any
  std::string owner_of{};              // only this guest's host is asked
};
BOOST_DESCRIBE_STRUCT(MigrationQuery, (), (about, last, cause, owner_of))
inline void json_keys(mapping::Keys<MigrationQuery>& keys) {
  keys.omit_default()
      .may_lack(&MigrationQuery::about)
      .limit({0, kMostListedMigrations}, &MigrationQuery::last);
}

struct MigrationList {
  std::vector<Migration> migrations{};  // those under way first, and the newest first
  std::vector<SilentHost> silent{};
};
BOOST_DESCRIBE_STRUCT(MigrationList, (), (migrations, silent))
struct ListMigrations : Command<MigrationQuery, MigrationList> {
  static constexpr std::string_view kName = "migration-list";
};

struct MigrationDetails {
  Migration migration{};
  std::vector<SilentHost> silent{};
};
BOOST_DESCRIBE_STRUCT(MigrationDetails, (), (migration, silent))
inline void json_keys(mapping::Keys<MigrationDetails>& keys) {
  keys.flatten(&MigrationDetails::migration);
}
struct ShowMigration : Command<MigrationQuery, MigrationDetails> {
  static constexpr std::string_view kName = "migration-show";
};

// ---- migrating ----------------------------------------------------------------------------------

inline constexpr std::int64_t kMostMigrationBandwidthMib = std::int64_t{1024} * 1024;
BOOST_DEFINE_ENUM_CLASS(MigrateMode, auto_, pre_copy, post_copy)
BOOST_DEFINE_ENUM_CLASS(MigrateTimeout, auto_)  // by the guest's size

// Of a move of `wardomctl balance apply`.
struct MoveOrigin {
  std::string from{};  // where the plan has the guest
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(MoveOrigin, (), (from, why))
inline void json_keys(mapping::Keys<MoveOrigin>& keys) { keys.may_lack(); }

struct MigrateRequest {
  std::string guest{};
  std::optional<std::string> to{};  // none: any host
  bool to_node{false};              // Pacemaker asks, and `to` is its name of a node
  bool home{false};                 // to the domain from which it was taken over
  // A client that chooses the id asks again by WaitForMigration when `patience_ms` is over.
  std::optional<std::string> id{};
  std::optional<MigrateMode> mode{};
  std::optional<Milliseconds> max_pause_ms{};
  std::uint64_t bandwidth_mib{0};  // 0: no limit of its own
  bool copy_storage{false};
  bool dry_run{false};
  bool detach{false};
  bool in_window{false};
  bool one_of_several{false};
  std::optional<Milliseconds> patience_ms{};  // for the answer
  // Of the migration; none: `patience_ms`.
  std::optional<std::variant<MigrateTimeout, Milliseconds>> timeout_ms{};
  // A core::MigrationOverrides. The source refuses a key that it does not know.
  std::optional<boost::json::object> overrides{};
  std::optional<MoveOrigin> balance{};
};
BOOST_DESCRIBE_STRUCT(MigrateRequest, (),
                      (guest, to, to_node, home, id, mode, max_pause_ms, bandwidth_mib,
                       copy_storage, dry_run, detach, in_window, one_of_several, patience_ms,
                       timeout_ms, overrides, balance))
inline void json_keys(mapping::Keys<MigrateRequest>& keys) {
  using R = MigrateRequest;
  keys.omit_default()
      .limit({whole_ms(core::kLeastMaxPause), whole_ms(core::kMostMaxPause)}, &R::max_pause_ms)
      .limit({1, kMostMigrationBandwidthMib}, &R::bandwidth_mib)
      .limit({1, kHourMs}, &R::patience_ms)
      .limit({1, kDayMs}, &R::timeout_ms);
}

// none: not known, as of a migration that is refused.
struct MigrationDryRun {
  std::string guest{};
  bool possible{false};
  std::string from{};
  std::optional<std::string> to{};
  std::optional<std::string> why_to{};
  std::optional<core::MigrationMethod> mode{};
  std::optional<double> estimate_s{};
  std::optional<std::string> estimate_unsure{};  // why it may be far off
  std::optional<bool> converges{};
  std::optional<std::int64_t> passes{};
  std::optional<std::int64_t> throttle_percent{};
  std::optional<std::int64_t> max_pause_ms{};
  std::optional<std::string> link{};
  std::optional<bool> encrypted{};
  std::optional<std::uint64_t> bytes_per_second{};
  std::optional<std::string> rate_source{};
  std::optional<std::uint64_t> memory_bytes{};
  std::optional<std::uint64_t> used_bytes{};
  std::optional<std::uint64_t> dirty_bytes_per_second{};
  std::optional<std::uint64_t> disk_bytes{};
  std::vector<std::string> copy_disks{};
  std::vector<std::string> targets{};  // the best first
  std::vector<CheckFinding> excluded{};
  std::vector<CheckFinding> refusals{};
  std::vector<CheckFinding> remarks{};
  std::optional<CheckFinding> admission{};  // placement.tolerate would no longer hold
  int exit{kDone};
  std::string warning{};
};
BOOST_DESCRIBE_STRUCT(MigrationDryRun, (),
                      (guest, possible, from, to, why_to, mode, estimate_s, estimate_unsure,
                       converges, passes, throttle_percent, max_pause_ms, link, encrypted,
                       bytes_per_second, rate_source, memory_bytes, used_bytes,
                       dirty_bytes_per_second, disk_bytes, copy_disks, targets, excluded, refusals,
                       remarks, admission, exit, warning))
inline void json_keys(mapping::Keys<MigrationDryRun>& keys) {
  using D = MigrationDryRun;
  keys.may_lack()
      .tolerate_wrong_values()
      .require(&D::possible, &D::exit)
      .omit_default(&D::admission, &D::warning);
}

// It need not have ended. Also the `result` of the error, if it has failed.
struct MigrationOutcome {
  Migration migration{};
  std::string how{};  // a cancelled one has ended
  std::string warning{};
  std::optional<Warning> admission{};
};
BOOST_DESCRIBE_STRUCT(MigrationOutcome, (), (migration, how, warning, admission))
inline void json_keys(mapping::Keys<MigrationOutcome>& keys) {
  keys.omit_default().flatten(&MigrationOutcome::migration);
}

// Of a guest that is at its target already: a record's main keys, with null for the figures.
struct NeedlessMigration {
  std::string from{};
  std::string to{};
};
BOOST_DESCRIBE_STRUCT(NeedlessMigration, (), (from, to))
inline void json_keys(mapping::Keys<NeedlessMigration>& keys) {
  for (const char* key : {"mode", "total_ms", "pause_ms", "bytes", "passes", "encrypted"})
    keys.derive(key, [](const NeedlessMigration&) { return boost::json::value(); });
}

// There was nothing to do, or its source's release keeps no records.
struct UnrecordedMigration {
  bool done{true};
  std::string how{};
  std::optional<NeedlessMigration> needless{};
  std::string warning{};
  std::optional<Warning> admission{};
};
BOOST_DESCRIBE_STRUCT(UnrecordedMigration, (), (done, how, needless, warning, admission))
inline void json_keys(mapping::Keys<UnrecordedMigration>& keys) {
  keys.omit_default().require(&UnrecordedMigration::done).flatten(&UnrecordedMigration::needless);
}

using MigrateReply = std::variant<MigrationDryRun, MigrationOutcome, UnrecordedMigration>;

struct MigrateGuest : Command<MigrateRequest, MigrateReply> {
  static constexpr std::string_view kName = "guest-migrate";
};
// The same. The first release refuses this name; by the other it would ignore the options, and
// migrate for a dry run.
struct RequestMigration : Command<MigrateRequest, MigrateReply> {
  static constexpr std::string_view kName = "migration-request";
};

struct MigrationAtSource {
  std::string id{};
  std::string host{};                         // the source
  std::optional<Milliseconds> patience_ms{};  // of a wait; then it is told how things stand
};
BOOST_DESCRIBE_STRUCT(MigrationAtSource, (), (id, host, patience_ms))
inline void json_keys(mapping::Keys<MigrationAtSource>& keys) {
  keys.omit_default().limit({0, kHourMs}, &MigrationAtSource::patience_ms);
}
struct WaitForMigration : Command<MigrationAtSource, MigrateReply> {
  static constexpr std::string_view kName = "migration-wait";
};
struct CancelMigration : Command<MigrationQuery, MigrationOutcome> {
  static constexpr std::string_view kName = "migration-cancel";
};

// ---- between hosts ------------------------------------------------------------------------------

struct WaitForMigrationHere : Command<MigrationAtSource, MigrateReply> {
  static constexpr std::string_view kName = "migration-wait-here";
};
struct CancelMigrationHere : Command<MigrationAtSource, MigrationOutcome> {
  static constexpr std::string_view kName = "migration-cancel-here";
};

struct MigrationPageRequest {
  std::string about{};
  std::string cause{};
  std::int64_t last{kUsualListedMigrations};
  // Those under way, and so many of the newest, are left out.
  std::optional<std::int64_t> older_than_newest{};
  std::optional<std::int64_t> skip{};
};
BOOST_DESCRIBE_STRUCT(MigrationPageRequest, (), (about, cause, last, older_than_newest, skip))
inline void json_keys(mapping::Keys<MigrationPageRequest>& keys) {
  using R = MigrationPageRequest;
  keys.may_lack()
      .omit_default(&R::older_than_newest, &R::skip)
      .limit({.least = 0}, &R::last, &R::older_than_newest, &R::skip);
}
struct MigrationPage {
  std::vector<boost::json::value> migrations{};  // each a Migration, which is passed on as it is
  std::optional<std::int64_t> next{};            // the `skip` of the next page
};
BOOST_DESCRIBE_STRUCT(MigrationPage, (), (migrations, next))
inline void json_keys(mapping::Keys<MigrationPage>& keys) { keys.may_lack(&MigrationPage::next); }
struct GetMigrationPage : Command<MigrationPageRequest, MigrationPage> {
  static constexpr std::string_view kName = "migration-records";
};

struct MigrationCopy {
  boost::json::value record{};  // for history::read_migration_record()
};
BOOST_DESCRIBE_STRUCT(MigrationCopy, (), (record))
// From the source to the target.
struct CopyMigrationRecord : Command<MigrationCopy, NoArguments> {
  static constexpr std::string_view kName = "migration-copy";
};

struct MigrationProbe {
  std::string found{};  // "gone", "paused", "runs" without a probe, "answers" or "no answer"
  std::optional<std::int64_t> held_us{};  // from the request to this reply
  std::optional<WallTime> resumed_at_ms{};
  std::optional<std::int64_t> resumed_ago_us{};
};
BOOST_DESCRIBE_STRUCT(MigrationProbe, (), (found, held_us, resumed_at_ms, resumed_ago_us))
inline void json_keys(mapping::Keys<MigrationProbe>& keys) {
  using P = MigrationProbe;
  keys.omit_default().tolerate_wrong_values().limit({.least = 0}, &P::held_us, &P::resumed_at_ms,
                                                    &P::resumed_ago_us);
}
struct ProbeMigratedGuest : Command<AboutGuest, MigrationProbe> {
  static constexpr std::string_view kName = "migration-probe";
};

struct ImageToCreate {
  std::string path{};
  std::int64_t space{0};  // bytes
};
BOOST_DESCRIBE_STRUCT(ImageToCreate, (), (path, space))
struct ImagesRequest {
  GuestId guest{};
  std::vector<ImageToCreate> images{};  // could that host create them?
  bool confirm{false};  // instead: are the guest's images still the files that it has created?
};
BOOST_DESCRIBE_STRUCT(ImagesRequest, (), (guest, images, confirm))
inline void json_keys(mapping::Keys<ImagesRequest>& keys) {
  keys.omit_default(&ImagesRequest::confirm);
}
struct ImagesReply {
  std::optional<std::string> host_uuid{};  // libvirt's
  std::optional<bool> confirmed{};
};
BOOST_DESCRIBE_STRUCT(ImagesReply, (), (host_uuid, confirmed))
inline void json_keys(mapping::Keys<ImagesReply>& keys) { keys.omit_default(); }
struct CheckImages : Command<ImagesRequest, ImagesReply> {
  static constexpr std::string_view kName = "images-check";
};

using MigrationCommands =
    std::tuple<MigrateGuest, RequestMigration, ListMigrations, ShowMigration, CancelMigration,
               WaitForMigration, WaitForMigrationHere, CancelMigrationHere, GetMigrationPage,
               CopyMigrationRecord, ProbeMigratedGuest, CheckImages>;

}  // namespace wardom::api
