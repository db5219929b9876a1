// The merged view: order, filters and pages.
#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>
#include <string>

#include "audit_fixture.hpp"
#include "libha/features/audit/trail/query.hpp"

namespace wardom::audit {
namespace {

struct Listed {
  Texts entries;  // "n1 g3"
  std::size_t pages{0};
};

Result<Query> query_in(const boost::json::object& line) {
  const auto request = mapping::read<api::AuditRequest>(line);
  if (!request) return request.error();
  return query_from(request.value());
}

Listed list_all(const TestTrail& trail, boost::json::object request) {
  Listed listed;
  do {
    const boost::json::value page =
        mapping::write(read_page(trail.folder, query_in(request).value()));
    for (const auto& entry : page.at("entries").as_array())
      listed.entries.push_back(json_lookup::text_at(entry, "/host") + " " +
                               json_lookup::text_at(entry, "/subject"));
    request["cursor"] = page.at("next");
    REQUIRE(++listed.pages < 1000);
  } while (!request["cursor"].is_null());
  return listed;
}

}  // namespace

TEST_CASE("pages_merge_all_hosts_newest_first") {
  TestTrail n1;
  TestTrail n2("n2");
  n2.now += 500;
  n1.add(60, kDayMs);
  n2.add(60, kDayMs);
  n1.copy(n2);
  Texts expected;
  for (int guest = 60; guest > 0; --guest)
    for (const char* host : {"n2 g", "n1 g"}) expected.push_back(host + std::to_string(guest));
  CHECK(list_all(n1, {{"kind", "wardom"}, {"limit", GENERATE(1, 7, 1000)}}).entries == expected);
}

TEST_CASE("filters_choose_entries") {
  TestTrail n1;
  TestTrail n2("n2");
  n1.add(20, kDayMs);
  n2.add({{{.kind = Kind::refusal, .user = "viewer1", .subject = "g2", .error = "Not Allowed"}}});
  n1.copy(n2);
  const auto found = [&](const boost::json::object& request) {
    return list_all(n1, request).entries;
  };
  CHECK(found({{"subject", "g2"}}) == Texts{"n1 g2", "n2 g2"});
  CHECK(found({{"subject", "g2"}, {"host", "n1"}}) == Texts{"n1 g2"});
  CHECK(found({{"user", "viewer1"}}) == Texts{"n2 g2"});
  CHECK(found({{"kind", "refusal"}}) == Texts{"n2 g2"});
  CHECK(found({{"text", "t aLLow"}}) == Texts{"n2 g2"});
  CHECK(found({{"since", kTrailStartMs + 7 * kDayMs}, {"until", kTrailStartMs + 9 * kDayMs}}) ==
        Texts{"n1 g9", "n1 g8", "n1 g7"});
}

TEST_CASE("a_clock_that_jumps_hides_no_entry") {
  TestTrail n1;
  n1.add(2);
  n1.add(1, -100 * kDayMs);
  n1.add(1, 200 * kDayMs);
  n1.add(1, -100 * kDayMs);
  CHECK(list_all(n1,
                 {{"kind", "wardom"}, {"since", kTrailStartMs}, {"until", kTrailStartMs + kDayMs}})
            .entries == Texts{"n1 g5", "n1 g2", "n1 g1"});
  CHECK(n1.findings().empty());
}

TEST_CASE("a_page_reads_a_bounded_part_of_a_long_trail") {
  TestTrail n1;
  n1.add(400, kDayMs);
  put_lines(n1.file(20), Texts(2 * kMaxLinesPerPage, "x"));
  const auto oldest = list_all(n1, {{"subject", "g1"}});
  CHECK(oldest.entries == Texts{"n1 g1"});
  CHECK(oldest.pages == 3);
  // The first page does not get as far as that file.
  CHECK(read_page(n1.folder, {}).entries.size() == kDefaultLimit);
}

TEST_CASE("a_changed_entry_is_marked") {
  TestTrail n1;
  n1.add(2);
  auto lines = file_lines(n1.file());
  lines[2].replace(lines[2].find("\"g2\""), 4, R"("\u001b")");
  put_lines(n1.file(), lines);
  const auto entries = mapping::write(read_page(n1.folder, {}).entries);
  CHECK(entries.at(0).at("authentic") == false);
  CHECK(entries.at(0).at("subject") == "?");
  CHECK(entries.at(1).at("authentic") == true);
}

TEST_CASE("a_wrong_argument_is_named") {
  const auto error = [](const boost::json::object& request) {
    return query_in(request).error().message;
  };
  CHECK(error({{"limit", 1001}}) == "\"limit\" must be a whole number from 1 to 1000");
  CHECK(error({{"since", "today"}}).starts_with("\"since\""));
  CHECK(error({{"kind", "any"}}).starts_with("audit: `kind`"));
  CHECK(error({{"text", std::string(257, 'x')}}).starts_with("\"text\""));
  CHECK(error({{"cursor", "a b"}}).starts_with("audit: `cursor`"));
}

}  // namespace wardom::audit
