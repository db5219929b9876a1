// The first version of the history, the audit trail, the migration log and the disk model.
#include <boost/json/serialize.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "frozen.hpp"
#include "libha/base/json/mapping.hpp"
#include "libha/features/audit/trail/messages.hpp"
#include "libha/features/health/model/model_file.hpp"
#include "libha/features/migration/log/migration_log.hpp"
#include "test/unit/features/health/health_store_fixture.hpp"

namespace wardom::health_store {
namespace {

// The schema and every row. The file's own bytes depend on SQLite's version.
std::string dump_of(Database database) {
  std::string text = "application_id " + database.text("PRAGMA application_id") +
                     "\nuser_version " + database.text("PRAGMA user_version") + "\n";
  for (auto items = database.select("SELECT name, sql FROM sqlite_master WHERE sql NOT NULL");
       items.next();) {
    text += items.text(1) + "\n";
    const auto columns = database.text(
        "SELECT group_concat('quote(' || name || ')', ' || '' '' || ') FROM pragma_table_info(?)",
        items.bytes(0));
    if (columns.empty()) continue;  // an index or a trigger
    for (auto rows = database.select("SELECT " + columns + " FROM " + items.text(0)); rows.next();)
      text += "    " + rows.text(0) + "\n";
  }
  return text;
}

TEST_CASE_METHOD(StoreFixture, "history_version_1_is_frozen") {
  record(sample_of(core::metric::kFanRpm, 6000));
  record(sample_of(core::metric::kFanRpm, 5900));
  record(drive_sample(8));
  auto guests = guests_sample(1, 1, 0);
  auto& load = guests.guests[0];
  load.cpus = 1.5;
  load.steal = 0.25;
  load.memory_mib = 3;
  load.disk_bytes_per_second = 4;
  load.disk_latency_ms = 5;
  load.network_bytes_per_second = 6;
  record(guests);
  store->set_findings({{.component = core::Component::disk,
                        .part = "sda",
                        .rule = "model",
                        .what = "bad sectors grow",
                        .risk = 0.25,
                        .within = 48h,
                        .latched = true,
                        .since = now.wall}},
                      now.wall);
  store->add_action("libvirt was restarted", now.wall);
  write();
  store.reset();
  released::check_frozen("history-1.txt", dump_of(open_for_reading(options.file)));
}

}  // namespace
}  // namespace wardom::health_store

namespace wardom::audit {
namespace {

TEST_CASE("audit_trail_version_1_is_frozen") {
  const ChainKey key{1, 2, 3};
  const ChainName name{"n1", "0123456789abcdef"};
  Batch batch{{name, 1, 0, "", 1'800'000'000'123, {{2, 3}}}, wire::Box{4, 5}};
  std::string text;
  for (std::size_t i = 0; i < mapping::enumerators<Kind>().words.size(); ++i) {
    const Entry entry{static_cast<Kind>(i),
                      "jürgen",
                      1000,
                      "admin",
                      "guest-set",
                      "g1",
                      "apart=\"db\"",
                      static_cast<Outcome>(i % mapping::enumerators<Outcome>().words.size()),
                      "why",
                      i,
                      7,
                      batch.head.unix_ms,
                      name.host,
                      name.id,
                      ++batch.head.seq};
    const auto line = seal_line(key, entry, batch.head.hash);
    CHECK(read_line(key, name, line.text).value_or(Line{}).entry == entry);
    batch.head.hash = line.hash;
    batch.lines = {line.text};
    text += line.text + "\n";
  }
  CHECK(read_head(key, seal_head(key, batch.head)) == batch.head);
  const auto sent = boost::json::serialize(mapping::write(as_sent(batch)));
  CHECK(batch_from(mapping::parse<api::AuditBatch>(sent).value()) == batch);
  released::check_frozen("audit-1.txt", text + seal_head(key, batch.head) + "\n" + sent + "\n" +
                                            digest_of({batch.head}) + "\n");
}

}  // namespace
}  // namespace wardom::audit

namespace wardom::history {
namespace {

TEST_CASE("migration_log_version_1_is_frozen") {
  using core::MigrationCause;
  using core::MigrationMethod;
  const MigrationRecord record{
      .id = "0123456789ab",
      .revision = 4,
      .guest = GuestId{{{1, 2, 3}}},
      .name = "wärter \"1\"",
      .by = "root on n3",
      .cause = MigrationCause::balance,
      .from = "n1",
      .to = "n2",
      .state = MigrationState::unverified,
      .why = "its probe has not answered",
      .asked_at = WallTime{1000},
      .ended_at = WallTime{4000},
      .attempts = {{"n3", MigrationMethod::pre_copy, WallTime{1100}, "n3 is dead"},
                   {"n2", MigrationMethod::post_copy, WallTime{3000}}},
      .figures = {3000, 100, 48, 2, 20, 1 << 30, 3, true, false},
      .reason = "n1 is busy"};
  const MigrationRecord least{
      .id = record.id, .revision = 1, .guest = record.guest, .name = "g1", .from = "n1"};
  std::string text;
  for (const auto& one : {record, least}) {
    CHECK(read_migration_line(migration_line(one)) == one);
    text += migration_line(one);
  }
  for (std::uint8_t i = 0; i <= static_cast<std::uint8_t>(MigrationState::unknown); ++i)
    text += std::string("state ") + to_text(static_cast<MigrationState>(i)) + "\n";
  for (std::uint8_t i = 0; i <= static_cast<std::uint8_t>(MigrationCause::balance); ++i)
    text += std::string("cause ") + history::to_text(static_cast<MigrationCause>(i)) + "\n";
  released::check_frozen("migrations-1.txt", text);
}

}  // namespace
}  // namespace wardom::history

namespace wardom::health_model {
namespace {

// The frozen model has a tree for each feature that ed687a8 knew.
TEST_CASE("disk_model_version_1_is_frozen") {
  const auto model = parse_model(released::frozen_text("disk-model-1.txt"));
  INFO((model ? "" : model.error().message));
  REQUIRE(model);
  released::check_frozen("disk-model-1.txt", model_text(model.value()));
  const auto& nodes = model.value().model.nodes;
  CHECK(model.value().fitted == std::vector<FittedDrives>{{30, {7, 9}}});
  CHECK(model.value().model.offset == -5.5);
  CHECK(model.value().model.slope == 0.9);
  CHECK(std::vector(nodes.begin(), nodes.begin() + 3) ==
        std::vector<core::DiskNode>{{0.1F, 1, 0, true}, {-1}, {2}});
}

}  // namespace
}  // namespace wardom::health_model
