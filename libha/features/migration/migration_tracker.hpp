// Follows each migration from this host, whoever has asked for it, from the core's events and
// libvirt's progress to its record, its reports and the metrics. The target gets a copy of the
// record, which outlives the source. On the loop's thread.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/control/relay/relay.hpp"
#include "libha/features/migration/log/migration_log.hpp"
#include "libha/features/migration/migration_metrics.hpp"
#include "libha/features/migration/migration_verifier.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class MigrationTracker {
 public:
  using Record = history::MigrationRecord;
  using Tell = std::function<void(const core::Note&)>;

  // What `file` shows as under way from this host is recorded as interrupted.
  MigrationTracker(SightSource sight, Relay& relay, MigrationVerifier& verifier, Tell tell,
                   const std::filesystem::path& file);

  // A request that is being checked. It is recorded only once the core has taken it.
  void open(const std::string& id, const GuestEntry& guest, core::MigrationCause cause,
            const std::string& by, const std::string& to);
  // The answer to it. One that the core has never taken is forgotten, unless it was cancelled.
  void on_reply(const std::string& id, bool ok, const std::string& why);
  // Its failure from now on is that person's cancellation; empty: nobody's.
  void cancelled_by(const std::string& id, const std::string& by);
  void on_event(const core::MigrationEvent& event);
  void on_progress(const core::MigrationProgress& progress);
  // After the verifier's tick.
  void tick();
  // Notes what each queued migration waits for now.
  void look_at_queue();
  // Another host's record.
  void take_copy(const Call<api::CopyMigrationRecord>& call);

  // Valid until the next change. nullptr: there is none.
  [[nodiscard]] const Record* find(const std::string& id) const;
  // A requested migration of the guest that has not come to its switch.
  [[nodiscard]] const Record* requested_for(GuestId guest) const;
  // How many have not ended.
  [[nodiscard]] std::size_t under_way() const { return live_.size(); }
  // With the copies; the newest first.
  [[nodiscard]] std::vector<const Record*> all() const;
  // With its progress.
  [[nodiscard]] api::Migration shown(const Record& record) const;
  [[nodiscard]] std::string metrics() const;
  [[nodiscard]] std::string trouble() const { return log_.trouble(); }

 private:
  struct Live {
    Record record;
    Instant asked;
    HostId to{kNoHost};
    std::optional<core::MigrationProgress> progress{};  // of the present attempt
    std::string cancelled_by{};
    bool told_stall{false};
    Instant switched{};
    std::optional<Verification> verification{};
  };

  Live& add(const std::string& id, GuestId guest, const std::string& name,
            core::MigrationCause cause, const std::string& by);
  Live* live_for(const core::MigrationEvent& event);
  void record_loss(GuestId guest, const std::string& why);
  void begin_attempt(Live& live, core::MigrationMethod method);
  void verify(Live& live);
  void end_verified(Live& live);
  void fail(Live& live, const std::string& why, const std::string& withdrawn = {});
  void end(Live& live, history::MigrationState state, const std::string& why);
  void conclude(Record& record);
  void save(Record& record);
  void report(const Record& record, core::Event event, core::Severity severity,
              const std::string& text);

  SightSource sight_;
  Relay& relay_;
  MigrationVerifier& verifier_;
  Tell tell_;
  history::MigrationLog log_;
  std::map<std::string, Live> live_;  // by id
  MigrationMetrics metrics_;
};

}  // namespace wardom::daemon
