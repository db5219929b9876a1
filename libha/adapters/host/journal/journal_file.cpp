#include "libha/adapters/host/journal/journal_file.hpp"

#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <cstdint>

#include "libha/base/json/core_values.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom {

// Nanoseconds since the boot.
template <>
struct mapping::WrittenAs<Instant> {
  using As = std::int64_t;
  static constexpr const char* kMustBe = "must not be negative";
  static As to(Instant time) { return time.since_boot.count(); }
  static std::optional<Instant> from(As ns) {
    return ns < 0 ? std::nullopt : std::optional(Instant{Duration{ns}});
  }
};

BOOST_DESCRIBE_STRUCT(Incarnation, (), (number, id))
BOOST_DESCRIBE_STRUCT(Proposer, (), (host, guardian, weight))
BOOST_DESCRIBE_ENUM(Anew, no, anywhere, elsewhere)

namespace core {
BOOST_DESCRIBE_STRUCT(JournalHost, (),
                      (host, newest, has_verdict, slot_boot, machine_id, dmi_uuid, knows_machines,
                       on_other_copy, stands_at, knows_me_in, knows_me_epoch, promised_until, bmc,
                       bmc_guid, bmc_credible, bmc_lied_in, bmc_turn, stays_off))
BOOST_DESCRIBE_STRUCT(JournalStop, (),
                      (guest, why, recovery, anew, writes_late, until, killed_until))
BOOST_DESCRIBE_STRUCT(BootJournal, (),
                      (volume, own, level, hosts, directory, own_directories, long_grant_from,
                       long_grant_at, override_serial, held_until, watched_until, cancelled_stops))
}  // namespace core

namespace daemon {

BOOST_DESCRIBE_STRUCT(JournalFile::Owner, (), (boot_id, host, domain))

constexpr int kJournalVersion = 1;

struct StoredJournal {
  int version{0};
  JournalFile::Owner owner;
  core::BootJournal journal;
};
BOOST_DESCRIBE_STRUCT(StoredJournal, (), (version, owner, journal))

Result<std::optional<core::BootJournal>> JournalFile::load() const {
  const auto text = proc::read_file(path_);
  if (!text) return std::optional<core::BootJournal>{};
  if (::access(path_.c_str(), W_OK) != 0)
    return failure(path_ + ": cannot be written, and so may be outdated");
  auto stored = mapping::parse<StoredJournal>(*text);
  if (!stored) return failure(path_ + ": " + stored.error().message);
  if (stored.value().version != kJournalVersion)
    return failure(path_ + ": is of another version of Wardom");
  if (stored.value().owner != owner_) return std::optional<core::BootJournal>{};
  return std::optional(std::move(stored.value().journal));
}

Result<void> JournalFile::store(const core::BootJournal& journal) const {
  const auto text =
      boost::json::serialize(mapping::write(StoredJournal{kJournalVersion, owner_, journal}));
  auto written = proc::swap_file(path_, text + "\n");
  if (!written) ::unlink(path_.c_str());
  return written;
}

}  // namespace daemon
}  // namespace wardom
