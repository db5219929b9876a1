// A history on a full disk, damaged, foreign or held by a reader; and the recorder with its socket.
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <future>
#include <thread>

#include "health_store_fixture.hpp"
#include "libha/control/client/control_client.hpp"
#include "libha/features/health/store/answers.hpp"
#include "libha/features/health/store/query_server.hpp"
#include "libha/features/health/store/salvage.hpp"

namespace wardom::health_store {
namespace {

using Catch::Contains;

void overwrite(const fs::path& file, std::int64_t offset, std::size_t bytes) {
  std::fstream(file, std::ios::in | std::ios::out | std::ios::binary).seekp(offset)
      << std::string(bytes, 'U');
}

std::int64_t root_page_offset(const fs::path& file, const char* table) {
  return (open_for_reading(file).whole("SELECT rootpage FROM sqlite_master WHERE name = ?", table) -
          1) *
         kPageBytes;
}

// In a mount namespace of this process.
struct SmallDisk {
  explicit SmallDisk(const fs::path& where)
      : path(where),
        mounted(::unshare(CLONE_NEWNS) == 0 &&
                ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                ::mount("tmpfs", where.c_str(), "tmpfs", 0, "size=2m") == 0) {}
  ~SmallDisk() {
    if (mounted) ::umount2(path.c_str(), MNT_DETACH);
  }
  void fill_up_to(std::uintmax_t left) const {
    std::ofstream(path / "filler") << std::string(fs::space(path).available - left, 'x');
  }
  fs::path path;
  bool mounted;
};

template <class Condition>
bool eventually(Condition holds) {
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (!holds() && std::chrono::steady_clock::now() < deadline) std::this_thread::sleep_for(10ms);
  return holds();
}

}  // namespace

TEST_CASE_METHOD(StoreFixture, "full_disk_costs_history_until_there_is_room") {
  const SmallDisk disk(folder.path);
  if (!disk.mounted) {
    WARN("skipped: a tmpfs needs root and a mount namespace");
    return;
  }
  const auto left = GENERATE(0U, 64 * 1024U);  // with some left, the disk fills within a write
  const bool from_the_start = GENERATE(false, true);
  if (!from_the_start) record(sample_of(core::metric::kFanRpm, 1));
  disk.fill_up_to(left);
  store->add_action("restarted libvirtd", now.wall);
  for (int round = 0; round < 3; ++round) record(guests_sample(1, 1000, 1));
  CHECK_THAT(trouble(), Contains("history.db is full; free space"));
  CHECK_FALSE(store->trouble()->note);
  if (!from_the_start) CHECK(points({.series = "rpm"}).size() == 1);

  fs::remove(disk.path / "filler");
  record(sample_of(core::metric::kFanRpm, 2));
  CHECK(trouble().empty());
  CHECK(points({.series = "rpm"}).size() == (from_the_start ? 1 : 2));
  CHECK(events().size() == 1);
}

TEST_CASE_METHOD(StoreFixture, "damaged_file_is_set_aside_and_what_is_readable_is_kept") {
  store->add_action("restarted libvirtd", now.wall);
  record(drive_sample(1));
  store.reset();
  overwrite(options.file, root_page_offset(options.file, "samples_600"), 100);
  const auto damaged = content_of(options.file);
  restart();
  record(sample_of(core::metric::kFanRpm, 1));
  CHECK_THAT(trouble(), Contains("was damaged") && Contains("history.db.damaged"));
  CHECK((content_of(damaged_path(options.file)) == damaged));
  CHECK(points({.series = "rpm"}).size() == 1);
  CHECK(events().size() == 1);
  CHECK(read_drives(options.file).value().at(0).readings.size() == 1);
  fs::remove(damaged_path(options.file));
  write();
  CHECK(trouble().empty());
}

TEST_CASE_METHOD(StoreFixture, "damage_anywhere_leaves_a_history_that_records") {
  record(drive_sample(1));
  record(guests_sample(1, 100, 1));
  store.reset();
  const auto sound = content_of(options.file);
  for (std::size_t offset = 0; offset < sound.size(); offset += 3 * kPageBytes - 500) {
    CAPTURE(offset);
    store.reset();
    std::ofstream(options.file, std::ios::binary) << sound;
    if (offset % 8 == 0)
      overwrite(options.file, static_cast<std::int64_t>(offset), 3000);
    else
      fs::resize_file(options.file, offset);
    for (const auto show : {Show::series, Show::events})
      std::ignore = answer_from_file(options.file, {show, "g1", 1, now.wall.ms});
    restart();
    record(sample_of(core::metric::kFanRpm, 1));
    CHECK(points({.series = "rpm"}).size() == 1);
    CHECK(std::distance(fs::directory_iterator(options.file.parent_path()), {}) <= 6);
  }
}

TEST_CASE_METHOD(StoreFixture, "damage_or_removal_while_it_runs_begins_a_new_file") {
  for (int round = 0; round < 10; ++round) record(guests_sample(1, 1000, 1), 1h);
  store->add_action("makes it empty its log", now.wall);
  write();
  overwrite(options.file, 4 * kPageBytes, fs::file_size(options.file) - 4 * kPageBytes);
  CHECK_THAT(store->answer({Show::points, "g1", kTestStartMs, now.wall.ms, "cpu"}).error().message,
             Contains("is damaged"));
  record(sample_of(core::metric::kFanRpm, 1));
  CHECK_THAT(trouble(), Contains("was damaged"));
  CHECK(points({.series = "rpm"}).size() == 1);

  fs::remove_all(options.file.parent_path());
  record(drive_sample(1));
  CHECK(trouble().empty());
  CHECK(read_drives(options.file).value().size() == 1);
}

TEST_CASE_METHOD(StoreFixture, "newer_or_foreign_file_is_left_untouched") {
  const bool newer = GENERATE(true, false);
  write();
  store.reset();
  Database(options.file, Database::Access::write)
      .script(newer ? "PRAGMA user_version = 2" : "PRAGMA application_id = 7");
  const auto before = content_of(options.file);
  restart();
  record(drive_sample(1));
  const auto* named = newer ? "history.db is of a newer release" : "history.db is no history";
  CHECK_THAT(trouble(), Contains(named));
  CHECK_THAT(read_drives(options.file).error().message, Contains(named));
  CHECK((content_of(options.file) == before));
  CHECK(bytes_on_disk() == before.size());
}

TEST_CASE_METHOD(StoreFixture, "reader_that_stays_does_not_let_the_log_grow") {
  options.max_mib = 6;
  restart();
  write();
  {
    auto reader = open_for_reading(options.file);
    reader.script("BEGIN; SELECT * FROM facts");
    for (int round = 0; round < 20 && trouble().empty(); ++round) record(guests_sample(1, 1000, 1));
    CHECK_THAT(trouble(), Contains("another process holds"));
    CHECK(bytes_on_disk() <= 6 * 1024 * 1024);
  }
  write();
  CHECK(trouble().empty());
}

TEST_CASE_METHOD(StoreFixture, "recorder_answers_on_its_socket_and_writes_when_it_ends") {
  const auto socket = folder.path / "run" / "query.sock";
  {
    Recorder recorder(options);
    const auto server = QueryServer::start(recorder, socket);
    REQUIRE(server);
    recorder.record_action("restarted libvirtd");
    const auto request =
        mapping::write_object(Query{Show::events, "", 1, health_query::kLastSecond * 1000});
    CHECK(eventually([&] {
      const auto answer = mapping::read<api::History>(control::ask(socket, request, 10s).result);
      return answer && health_query::items_of(answer.value().events).size() == 1;
    }));
    CHECK_THAT(control::ask(socket, {{"show", "all"}}, 60s).error, Contains(R"("show" must be)"));
    recorder.record(drive_sample(1));
    CHECK_FALSE(recorder.trouble());
  }
  CHECK(eventually([&] { return !fs::exists(beside(options.file, "-wal")); }));
  CHECK(read_drives(options.file).value().size() == 1);
}

TEST_CASE_METHOD(StoreFixture, "recorder_that_hangs_drops_samples_and_holds_nobody_up") {
  std::promise<void> release;
  Recorder recorder(options);
  recorder.ask(mapping::write_object(Query{.until_ms = 1}),
               [released = release.get_future().share()](const auto&) { released.wait(); });
  for (int round = 0; round < 30; ++round) recorder.record(guests_sample(1, 500, 1));
  const auto trouble = recorder.trouble();
  release.set_value();
  REQUIRE(trouble);
  CHECK_THAT(trouble->what, Contains("does not keep up"));
}

}  // namespace wardom::health_store
