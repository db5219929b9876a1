// The trail over a long time: expiry, copies that fall behind it, read errors, and a full disk.
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "audit_fixture.hpp"
#include "libha/features/audit/trail/expiry.hpp"
#include "libha/features/audit/trail/room.hpp"

namespace wardom::audit {
namespace {

constexpr std::uint64_t kTestMib = std::uint64_t{1024} * 1024;

void run_for(const TestTrail& host, int days) {
  REQUIRE(expire(host.folder, std::chrono::days{days}, std::chrono::days{184}).has_value());
}

void expire_all_but_the_newest(const TestTrail& host) {
  run_for(host, 0);
  run_for(host, 184);
}

// Meanwhile, opening it fails with another error than that it is missing.
class Unreadable {
 public:
  explicit Unreadable(std::filesystem::path path) : path_(std::move(path)) {
    std::filesystem::rename(path_, aside());
    std::filesystem::create_symlink(path_.filename(), path_);
  }
  Unreadable(const Unreadable&) = delete;
  Unreadable& operator=(const Unreadable&) = delete;
  ~Unreadable() {
    std::filesystem::remove(path_);
    std::filesystem::rename(aside(), path_);
  }

 private:
  std::string aside() const { return path_.native() + "-aside"; }
  std::filesystem::path path_;
};

}  // namespace

TEST_CASE("edited_ages_expire_nothing") {
  TestTrail n1;
  TestTrail n2("n2");
  n1.add(21, kDayMs);
  n2.add(1);
  n2.copy(n1);
  for (const auto* host : {&n1, &n2}) {
    run_for(*host, 0);
    run_for(*host, 1);
    auto lines = file_lines(host->folder.root() / "ages");
    REQUIRE(lines.size() >= 3);
    for (auto& line : lines) line.replace(line.rfind(" 86400"), 6, " 99986400");
    put_lines(host->folder.root() / "ages", lines);
    run_for(*host, 1);
    CHECK(host->folder.segments(n1.own().name()).size() == 3);
  }
}

TEST_CASE("expiry_does_not_cover_up_the_removal_of_newer_files") {
  TestTrail n1;
  const TestTrail n2("n2");
  n1.add(7, kDayMs);
  n2.copy(n1);
  for (const TestTrail* host : {&std::as_const(n1), &n2}) {
    run_for(*host, 0);
    run_for(*host, 183);
  }
  n1.add(14, kDayMs);
  n2.copy(n1);
  const auto name = n1.own().name();
  std::filesystem::remove(n1.file(1));
  run_for(n1, 1);
  CHECK(n1.findings() == Texts{"(expired)", "removed-file 000000000016.jsonl:1"});
  std::filesystem::remove(n2.folder.segment_path(name, 9));
  std::filesystem::remove(n2.folder.segment_path(name, 16));
  run_for(n2, 1);
  CHECK(n2.findings() == Texts{"cut-tail 000000000001.jsonl:9"});
}

TEST_CASE("entries_that_expire_before_they_are_copied_are_no_tampering") {
  TestTrail n1;
  const TestTrail n2("n2");
  const TestTrail n3("n3");
  n1.add(3, kDayMs);
  const auto name = n1.own().name();
  auto first = batch_after(n1.folder, name, 0, kFetchBytes, kTestClusterKey).value();
  const bool empty = GENERATE(true, false);
  if (empty) first.lines.clear();
  for (const auto* host : {&n2, &n3})
    REQUIRE(accept(host->folder, first, {&kTestClusterKey, 1}, false).has_value());
  n1.add(18, kDayMs);
  expire_all_but_the_newest(n1);
  const Texts expected{empty ? "(expired)" : "(expired 000000000016.jsonl:1)"};
  CHECK(n2.copy(n1, name, true) == Standing::current);
  CHECK(n2.findings() == expected);
  CHECK(n2.folder.segments(name).size() == (empty ? 1U : 2U));
  CHECK(n3.copy(n2, name, true) == Standing::current);
  CHECK(n3.findings() == expected);

  run_for(n2, 0);
  run_for(n2, 100);
  n1.add(1);
  n2.copy(n1);
  run_for(n2, 84);
  CHECK(n2.findings() == Texts{"(expired)"});
}

TEST_CASE("a_gap_that_is_no_expiry_stays_a_finding_in_a_copy") {
  TestTrail n1;
  const TestTrail n2("n2");
  n1.add(21, kDayMs);
  std::filesystem::remove(n1.file(1));
  n2.copy(n1, n1.own().name(), true);
  CHECK(n2.findings() == Texts{"removed-file 000000000016.jsonl:1"});
}

TEST_CASE("a_witness_with_an_empty_copy_says_nothing_of_a_line") {
  TestTrail n1;
  n1.add(9);
  CHECK(n1.findings({{"n2", {{.name = n1.own().name(), .first_seq = 5, .seq = 4}}}}).empty());
}

TEST_CASE("a_passing_read_error_leaves_no_trace") {
  TestTrail n1;
  const TestTrail n2("n2");
  n1.add(3);
  n2.copy(n1);
  n1.add(1);
  const auto chain = n1.own();
  const auto& name = chain.name();
  const auto batch = batch_after(n1.folder, name, 0, kFetchBytes, kTestClusterKey).value();
  const auto part = GENERATE(std::size_t{0}, 1U, 2U, 3U);
  const auto path_on = [&](const TestTrail& host) {
    const auto folder = host.folder.path_of(name);
    return std::vector{host.folder.keys() / name.text(), folder, folder / "head",
                       host.folder.segment_path(name, 1)}
        .at(part);
  };
  {
    const Unreadable own(path_on(n1));
    const Unreadable copy(path_on(n2));
    const auto appended = append_own(n1.folder, n1.owner, {{{.unix_ms = n1.now}}});
    CHECK(appended.taken == 0);
    CHECK(appended.error.starts_with("cannot read "));
    CHECK(compare(n1.folder, batch.head) != Standing::differs);
    CHECK_FALSE(batch_after(n1.folder, name, 0, kFetchBytes, kTestClusterKey));
    CHECK(accept(n2.folder, batch, {&kTestClusterKey, 1}, true).has_error());
    CHECK(expire(n1.folder, {}, std::chrono::days{184}).has_error());
  }
  {
    const Unreadable own(n1.folder.root() / "own");
    CHECK(append_own(n1.folder, n1.owner, {{{.unix_ms = n1.now}}}).taken == 0);
  }
  n1.add(1);
  CHECK(n1.folder.chains().size() == 1);
  CHECK(n2.copy(n1) == Standing::current);
  CHECK(n1.findings().empty());
  CHECK(n2.findings().empty());
}

TEST_CASE("a_large_copy_has_a_limit_and_leaves_a_reserve") {
  const auto has_room = [](std::uint64_t chain, std::uint64_t available, std::uint64_t capacity) {
    return room_for_copy({chain * kTestMib, available * kTestMib, capacity * kTestMib}).has_value();
  };
  CHECK(has_room(4, 16, 100'000));
  CHECK_FALSE(has_room(4, 15, 100'000));
  CHECK(has_room(16, 5000, 100'000));
  CHECK_FALSE(has_room(16, 4999, 100'000));
  CHECK_FALSE(has_room(16, 1023, 2000));
  CHECK_FALSE(has_room(1024, 90'000, 100'000));

  TestTrail n1;
  const TestTrail n2("n2");
  n1.add(14, kDayMs);
  n2.copy(n1);
  n1.add(1);
  const auto name = n1.own().name();
  std::filesystem::resize_file(n2.folder.segment_path(name, 1), 1024 * kTestMib);  // sparse
  const auto batch = batch_after(n1.folder, name, 15, kFetchBytes, kTestClusterKey).value();
  const auto stored = accept(n2.folder, batch, {&kTestClusterKey, 1}, false);
  REQUIRE(stored.has_error());
  CHECK(stored.error().message.ends_with("it has reached 1024 MiB"));
}

TEST_CASE("a_large_own_chain_limits_the_changes_of_each_user") {
  ChangeQuota quota;
  ChangeQuota::Time now{std::chrono::hours{1}};
  const auto taken = [&](const char* user) {
    int count = 0;
    for (int i = 0; i < 500; ++i) count += quota.take(user, now) ? 1 : 0;
    return count;
  };
  quota.set_usage({4 * kTestMib, 0, 1000 * kTestMib});  // others have filled the disk
  CHECK(taken("operator1") == 500);
  quota.set_usage(GENERATE(Usage{256 * kTestMib, 9000 * kTestMib, 10'000 * kTestMib},
                           Usage{16 * kTestMib, 1000 * kTestMib, 10'000 * kTestMib}));
  CHECK(quota.trouble(now).empty());
  CHECK(taken("operator1") == ChangeQuota::kBurst);
  CHECK(quota.trouble(now).starts_with("operator1 "));
  CHECK(quota.take("admin1", now).has_value());
  now += ChangeQuota::kInterval;
  CHECK(taken("operator1") == 1);
  CHECK(quota.trouble(now + std::chrono::hours{1}).empty());
}

}  // namespace wardom::audit
