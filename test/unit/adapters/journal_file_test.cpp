#include "libha/adapters/host/journal/journal_file.hpp"

#include <catch2/catch.hpp>
#include <cstdlib>
#include <filesystem>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::daemon {
namespace {

// No field has its default.
core::BootJournal full_journal() {
  const Bits128 id{{7}};
  const Incarnation boot{3, id};
  const Instant at{Duration{123'456'789'012}};
  const HostId host{2};
  return {id,
          boot,
          Level{4},
          {{host, boot, true, boot, id, id, true, true, Sequence{9}, boot, DaemonEpoch{1}, at,
            "ipmi 192.0.2.1", id, true, 3, 1, true}},
          {{host, true, 5}},
          {~0ULL},
          host,
          at,
          65538,
          at,
          at,
          {{GuestId{id}, "hung", RecoveryId{id}, Anew::elsewhere, true, Instant::never(), at}}};
}

struct StoredRig {
  std::string folder{"/tmp/wardom-journal-XXXXXX"};
  std::string path{std::string(::mkdtemp(folder.data())) + "/journal"};
  JournalFile::Owner owner{Bits128{{1}}, HostId{1}, DomainId{1}};
  JournalFile file{path, owner};
  StoredRig() { REQUIRE(file.store(full_journal())); }
  ~StoredRig() { std::filesystem::remove_all(folder); }
};

}  // namespace

TEST_CASE_METHOD(StoredRig, "a_journal_is_read_whole_and_only_in_its_boot") {
  CHECK(file.load().value() == full_journal());
  owner.boot_id = Bits128{{2}};
  CHECK_FALSE(JournalFile(path, owner).load().value());
}

TEST_CASE_METHOD(StoredRig, "no_part_of_a_journal_passes_for_one") {
  const auto text = proc::read_file(path).value();
  for (std::size_t length = 0; length + 1 < text.size(); ++length) {
    REQUIRE(proc::replace_file(path, text.substr(0, length)));
    CHECK_FALSE(file.load());
  }
}

TEST_CASE_METHOD(StoredRig, "a_journal_that_cannot_be_updated_is_removed") {
  std::filesystem::remove(path + ".spare");
  std::filesystem::create_directory(path + ".spare");
  CHECK_FALSE(file.store({}));
  CHECK_FALSE(file.load().value());
}

}  // namespace wardom::daemon
