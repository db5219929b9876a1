// What verify finds after each kind of edit, and what it does not take for one.
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include "audit_fixture.hpp"

namespace wardom::audit {

TEST_CASE("verify_names_the_line_of_each_edit") {
  TestTrail n1;
  n1.add(9);  // after the entry that begins the chain
  REQUIRE(n1.findings().empty());
  auto lines = file_lines(n1.file());
  REQUIRE(lines.size() == 10);
  std::string expected;
  SECTION("changed") {
    lines[3].replace(lines[3].find("\"g3\""), 4, "\"g9\"");
    expected = "changed 000000000001.jsonl:4";
  }
  SECTION("the last one changed") {
    lines[9] = std::string(3 * kMaxLineBytes, 'x');
    expected = "changed 000000000001.jsonl:10";
  }
  SECTION("removed") {
    lines.erase(lines.begin() + 3);
    expected = "removed 000000000001.jsonl:4";
  }
  SECTION("forged and inserted") {
    lines.insert(lines.begin() + 3, seal_line({}, read_line({}, {}, lines[3])->entry, "").text);
    expected = "inserted 000000000001.jsonl:4";
  }
  SECTION("repeated") {
    lines.push_back(lines[2]);
    expected = "inserted 000000000001.jsonl:11";
  }
  SECTION("swapped") {
    std::swap(lines[3], lines[4]);
    expected = "reordered 000000000001.jsonl:5";
  }
  SECTION("one rewritten with the key") {
    auto line = read_line(n1.own().key(), n1.own().name(), lines[3]).value();
    line.entry.user = "another";
    lines[3] = seal_line(n1.own().key(), line.entry, line.prev).text;
    expected = "changed 000000000001.jsonl:5";
  }
  put_lines(n1.file(), lines);
  CHECK(n1.findings() == Texts{expected});
  n1.add(2);
  CHECK(n1.findings() == Texts{expected});
}

TEST_CASE("a_cut_tail_stays_visible_when_the_chain_goes_on") {
  TestTrail n1;
  n1.add(9);
  auto lines = file_lines(n1.file());
  lines.resize(7);
  put_lines(n1.file(), lines);
  CHECK(n1.findings() == Texts{"cut-tail 000000000001.jsonl:8"});
  SECTION("with the head record") {
    n1.add(1);
    CHECK(n1.findings() == Texts{"removed 000000000001.jsonl:8"});
  }
  SECTION("without it") {
    std::filesystem::remove(n1.head_file());
    CHECK(n1.findings() == Texts{"head"});
    n1.add(1);
    CHECK(n1.findings() == Texts{"head 000000000001.jsonl:8"});
  }
}

TEST_CASE("verify_finds_removed_files") {
  TestTrail n1;
  n1.add(21, kDayMs);
  REQUIRE(n1.own().segments().size() == 3);
  const auto name = n1.own().name();
  SECTION("the first") {
    std::filesystem::remove(n1.file(0));
    CHECK(n1.findings() == Texts{"removed-file 000000000009.jsonl:1"});
  }
  SECTION("one between") {
    std::filesystem::remove(n1.file(1));
    CHECK(n1.findings() == Texts{"removed-file 000000000016.jsonl:1"});
  }
  SECTION("the last") {
    std::filesystem::remove(n1.file(2));
    CHECK(n1.findings() == Texts{"cut-tail 000000000009.jsonl:8"});
  }
  SECTION("the folder") {
    std::filesystem::remove_all(n1.folder.path_of(name));
    n1.add(1);
    CHECK(n1.findings() == Texts{"removed-file"});
  }
  SECTION("the key") {
    std::filesystem::remove(n1.folder.keys() / name.text());
    CHECK(n1.findings() == Texts{"key"});
  }
}

TEST_CASE("a_torn_last_line_is_no_tampering_but_a_cut_one_is") {
  TestTrail n1;
  n1.add(3);
  SECTION("torn") {
    std::ofstream(n1.file(), std::ios::app) << R"({"time":"2027-)";
    CHECK(n1.findings() == Texts{"(torn 000000000001.jsonl:5)"});
    n1.add(1);
    CHECK(n1.findings() == Texts{"(torn 000000000001.jsonl:5)"});
    CHECK(file_lines(n1.file()).size() == 6);
  }
  SECTION("cut") {
    std::filesystem::resize_file(n1.file(), std::filesystem::file_size(n1.file()) - 20);
    CHECK(n1.findings() == Texts{"changed 000000000001.jsonl:4"});
    n1.add(1);
    CHECK(n1.findings() == Texts{"changed 000000000001.jsonl:4"});
  }
  SECTION("the power fails between a line and its head record") {
    const auto head = file_lines(n1.head_file());
    n1.add(1);
    put_lines(n1.head_file(), head);
    CHECK(n1.findings().empty());
    n1.add(0);
    CHECK(n1.own().record()->seq == 5);
  }
}

TEST_CASE("a_peer_shows_what_root_has_hidden_with_the_key") {
  TestTrail n1;
  const TestTrail n2("n2");
  n1.add(3);
  const auto lines = file_lines(n1.file());
  const auto head = file_lines(n1.head_file());
  n1.add(2);
  REQUIRE(n2.copy(n1) == Standing::current);
  CHECK(n1.findings({n2.witness()}).empty());
  put_lines(n1.file(), lines);
  put_lines(n1.head_file(), head);
  CHECK(n1.findings().empty());
  CHECK(n1.findings({n2.witness()}) == Texts{"cut-tail 000000000001.jsonl:5"});
  CHECK(compare(n1.folder, n2.witness().heads.at(0)) == Standing::differs);
  n1.add(4);
  CHECK(n1.findings({n2.witness()}) == Texts{"differs 000000000001.jsonl:6"});
}

TEST_CASE("a_new_chain_is_harmless_only_after_a_reinstallation") {
  TestTrail before;
  TestTrail after;
  const TestTrail n2("n2");
  const bool reinstalled = GENERATE(true, false);
  if (reinstalled) after.owner.installation = "22222222";
  before.add(3);
  after.now += kDayMs;
  after.add(1);
  n2.copy(before);
  const Texts expected{reinstalled ? "(reinstalled)" : "new-chain"};
  CHECK(after.findings({n2.witness()}) == expected);
  n2.copy(after);
  CHECK(n2.findings() == expected);
}

}  // namespace wardom::audit
