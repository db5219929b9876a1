// Writing, copying and expiring chains, and the count of floods.
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>

#include "audit_fixture.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/hook_refusals.hpp"
#include "libha/base/text/csv.hpp"
#include "libha/features/audit/trail/expiry.hpp"
#include "libha/features/audit/trail/throttle.hpp"

namespace wardom::audit {

TEST_CASE("anybodys_text_is_one_bounded_line_of_utf8") {
  const TestTrail n1;
  const auto text = "=1\n\"\x1b[2J\xc2\x9b\xff" + std::string(100000, '"');
  n1.add({{{.user = text,
            .role = text,
            .action = text,
            .subject = text,
            .detail = text,
            .error = text}}});
  const auto lines = file_lines(n1.file());
  REQUIRE(lines.size() == 2);
  CHECK(input::is_utf8(lines[1]));
  const auto line = read_line(n1.own().key(), n1.own().name(), lines[1]).value();
  CHECK(line.authentic);
  CHECK(line.entry.subject.starts_with("=1 \"?[2J??\""));
  CHECK(csv_cell(" =1+\"2\"\n\x1b") == R"("' =1+""2"" ?")");
  for (const char* formula : {"+1", "-1", "@a", "\t=1"}) CHECK(csv_cell(formula).front() == '\'');
}

TEST_CASE("a_result_names_its_request") {
  TestTrail n1;
  const auto link = std::make_shared<std::uint64_t>();
  n1.add({{{.result = Outcome::requested}, link}});
  n1.add(2);
  n1.add({{{.result = Outcome::ok}, link}});
  CHECK(n1.own().lines_after(4, 5, 0).at(0).entry.request == 2);
}

TEST_CASE("two_writers_keep_one_chain") {
  const TestTrail n1;
  const auto write = [&] {
    for (int written = 0; written < 10;)
      written += static_cast<int>(append_own(n1.folder, n1.owner, {{{.unix_ms = now_ms()}}}).taken);
  };
  std::thread other(write);
  write();
  other.join();
  CHECK(n1.folder.chains().size() == 1);
  CHECK(n1.own().head().seq == 21);
  CHECK(n1.findings().empty());
}

TEST_CASE("entries_that_cannot_be_written_are_not_taken") {
  TestTrail n1;
  n1.add(1);
  const auto blocked = n1.folder.segment_path(n1.own().name(), 3);
  std::filesystem::create_directory(blocked);
  const auto appended = append_own(n1.folder, n1.owner, {{{.unix_ms = n1.now}}});
  CHECK(appended.taken == 0);
  CHECK(appended.error.starts_with("cannot write " + blocked.native()));
  std::filesystem::remove(blocked);
  n1.add(1);
  CHECK(n1.findings().empty());
}

TEST_CASE("a_copy_has_the_same_files_and_can_be_passed_on") {
  TestTrail n1;
  const TestTrail n2("n2");
  const TestTrail n3("n3");
  n1.add(120, kDayMs / 10);
  const auto name = n1.own().name();
  CHECK(compare(n2.folder, n1.own().head()) == Standing::absent);
  CHECK(n2.copy(n1) == Standing::current);
  CHECK(n3.copy(n2, name) == Standing::current);
  for (const auto& segment : n1.own().segments())
    CHECK(file_lines(n3.folder.segment_path(name, segment.first_seq)) == file_lines(segment.path));
  CHECK(n3.findings().empty());
  CHECK(digest_of(heads_of(n3.folder)) == digest_of(heads_of(n1.folder)));
}

TEST_CASE("a_copy_takes_nothing_that_does_not_continue_it") {
  TestTrail n1;
  const TestTrail n2("n2");
  n1.add(2);
  const auto name = n1.own().name();
  const auto lines = file_lines(n1.file());
  const auto head = file_lines(n1.head_file());
  n1.add(2);
  n2.copy(n1);
  const auto held = file_lines(n2.folder.segment_path(name, 1));
  SECTION("a rewritten chain") {
    put_lines(n1.file(), lines);
    put_lines(n1.head_file(), head);
    n1.add(GENERATE(1, 2, 5));
    CHECK(n2.copy(n1) == Standing::differs);
  }
  SECTION("a forged line") {
    n1.add(1);
    auto batch = batch_after(n1.folder, name, 5, kFetchBytes, kTestClusterKey).value();
    batch.lines[0].replace(batch.lines[0].find("\"act\""), 5, "\"fib\"");
    CHECK(accept(n2.folder, batch, {&kTestClusterKey, 1}, true).value() == Standing::differs);
  }
  SECTION("lines after a gap") {
    n1.add(3);
    const auto batch = batch_after(n1.folder, name, 6, kFetchBytes, kTestClusterKey).value();
    CHECK(accept(n2.folder, batch, {&kTestClusterKey, 1}, false).value() == Standing::behind);
  }
  SECTION("a chain of another cluster") {
    TestTrail stranger("n9");
    stranger.add(1);
    const auto batch =
        batch_after(stranger.folder, stranger.own().name(), 0, kFetchBytes, wire::Key{{2}}).value();
    CHECK(accept(n2.folder, batch, {&kTestClusterKey, 1}, true).value() == Standing::absent);
  }
  CHECK(file_lines(n2.folder.segment_path(name, 1)) == held);
  CHECK(n2.folder.chains().size() == 1);
}

TEST_CASE("a_chains_name_is_safe_as_a_file_name") {
  CHECK(ChainName::parse("n1.example.org.0123456789abcdef")->host == "n1.example.org");
  for (const char* name : {"../n1.0123456789abcdef", ".0123456789abcdef", "n1.0123", "n1", ""})
    CHECK_FALSE(ChainName::parse(name));
}

TEST_CASE("segments_expire_by_running_time_and_not_by_their_dates") {
  using std::chrono::days;
  TestTrail n1;
  TestTrail n2("n2");
  n1.now = GENERATE(std::int64_t{0}, 2 * kTrailStartMs);
  n1.add(14, kDayMs);
  n2.add(1);
  n2.copy(n1);
  const auto pass = [](const TestTrail& host, int time) {
    return expire(host.folder, days{time}, days{184}).value();
  };
  pass(n1, 0);
  CHECK(pass(n1, 183).empty());
  CHECK(n1.own().segments().size() == 2);
  const auto expired = pass(n1, 1);
  REQUIRE(expired.size() == 1);
  CHECK(expired[0].detail.ends_with("up to entry 8, after 184 days"));
  CHECK(pass(n1, 1000).empty());
  CHECK(n1.own().segments().size() == 1);
  CHECK(n1.findings({n2.witness()}) == Texts{"(expired)"});

  const TestTrail n3("n3");
  CHECK(n3.copy(n1) == Standing::current);
  CHECK(n3.findings() == Texts{"(expired)"});

  pass(n2, 0);
  pass(n2, 184);
  CHECK(n2.folder.chains().size() == 1);
  CHECK(n2.findings().empty());
}

TEST_CASE("a_day_of_refusals_is_a_few_entries_that_count_them_all") {
  Throttle throttle;
  Throttle::Time now{std::chrono::hours{1}};
  std::uint64_t entries = 0;
  std::uint64_t counted = 0;
  const auto take = [&](bool all) {
    for (const auto& count : throttle.take_counts(now, all)) {
      ++entries;
      counted += count.count;
    }
  };
  constexpr std::uint64_t kRefusals = 24 * 360;
  for (std::uint64_t i = 0; i < kRefusals; ++i, now += std::chrono::seconds{10}) {
    if (throttle.admits({.user = "flood"}, now)) {
      ++entries;
      ++counted;
    }
    take(false);
  }
  take(true);
  CHECK(counted == kRefusals);
  CHECK(entries < 100);
  CHECK(throttle.admits({.user = "another"}, now));

  std::size_t admitted = 0;
  for (int user = 0; user < 1000; ++user)
    admitted += throttle.admits({.user = std::to_string(user), .role = "none"}, now) ? 1U : 0U;
  CHECK(admitted <= kMaxRefusalSources + kRefusalBurst);
  CHECK(throttle.admits({.user = "viewer1", .role = "viewer"}, now));
}

TEST_CASE("the_hooks_refusals_wait_in_a_bounded_file") {
  const TestTrail n1;
  const auto& run_dir = n1.root;
  for (int i = 0; i < 500; ++i)
    proc::leave_hook_refusal(run_dir, "start", "a\tb\n", std::string(1000, 'x'));
  CHECK(std::filesystem::file_size(run_dir + "/hook-refusals") < 70000);
  CHECK(proc::take_hook_refusals(run_dir).empty());
  const auto refusals = proc::take_hook_refusals(run_dir);
  REQUIRE(refusals.size() > 1);
  CHECK(refusals[0].operation == "start");
  CHECK(refusals[0].guest == "a b ");
  CHECK(refusals.size() - 1 + refusals.back().count == 500);
  CHECK(proc::take_hook_refusals(run_dir).empty());
}

}  // namespace wardom::audit
