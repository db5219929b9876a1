// Nothing depends on the catalogue's sentences, and users' names stay what they are.
#include <algorithm>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <cctype>
#include <string>
#include <vector>

#include "libha/admin/doctor/checks.hpp"
#include "libha/admin/doctor/daemon_view.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/features/domains/site/site_json.hpp"
#include "libha/features/status/domain_view.hpp"
#include "libha/wire/ring_messages.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/features/status/reporting_hosts.hpp"

namespace wardom::daemon {
namespace {

using Catch::Contains;

// Other letters, and in front the words by which releases without ids would misfile it.
void garble(std::string& sentence) {
  bool in_argument = false;
  for (char& letter : sentence) {
    if (letter == '{' || letter == '}' || letter == '?') in_argument = letter == '{';
    if (!in_argument && std::isalpha(static_cast<unsigned char>(letter)) != 0) letter = 'z';
  }
  sentence.insert(0, "disarmed by corosync: BMC is held, n2, ");
}

catalogue::Catalogue nonsense() {
  auto words = catalogue::shipped();
  for (auto& [id, entry] : words.entries)
    for (auto& [name, wording] : entry.cases) {
      garble(wording.what);
      garble(wording.remedy);
      if (!wording.where.empty()) garble(wording.where);
    }
  return words;
}

wire::HostReport over_the_ring(const wire::HostReport& report) {
  const wire::Key key(std::array<std::uint8_t, wire::kKeyBytes>{7});
  const auto sealed = wire::encode_ring_message(key, report, wire::first_level_of(report));
  return std::get<wire::HostReport>(wire::decode_ring_message(key, sealed).value());
}

// All that programs and the console's links go by, as host `i` shows it.
std::vector<std::string> decided(const Reporting& hosts, std::size_t i) {
  std::vector<std::string> facts;
  const auto console = DomainView().render(hosts.sight(i));
  facts.emplace_back(console.hold ? "held" : "not held");
  for (const auto& problem : console.problems) {
    auto shown = mapping::write_object(site::rated_problem(problem));
    for (const char* words : {"what", "where", "do", "commands"}) shown.erase(words);
    facts.push_back(boost::json::serialize(shown));
  }
  const auto seen = doctor::daemon_view(status(hosts.sight(i)), host_here(hosts.sight(i)));
  for (const auto& problem : seen.problems) {
    doctor::CheckResult result;
    doctor::add_status_problems(problem.check, seen, result);
    facts.push_back(problem.id + ": " + problem.check + " " + to_text(result.outcome()));
  }
  std::ranges::sort(facts);
  return facts;
}

}  // namespace

TEST_CASE("sentences_of_nonsense_change_no_severity_check_or_link") {
  const auto garbled = nonsense();
  Reporting hosts;
  hosts.on_the_ring = over_the_ring;
  REQUIRE(hosts.loop(0).member().level() >= kThirdLevel);
  const auto guest = hosts.loop(0).member().guests().at(0).entry.name;
  const auto on_both = [&](const catalogue::Catalogue& words) {
    hosts.words = &words;
    hosts.run(1);
    return std::pair{decided(hosts, 0), decided(hosts, 1)};
  };
  for (const auto& [id, entry] : catalogue::shipped().entries)
    for (const auto& one : entry.cases) {
      CAPTURE(id, one.first);
      hosts.local[1] = {{{id, one.first}, core::about(hosts.id(0))},
                        {{id, one.first}, core::about_guest(guest)}};
      const auto expected = on_both(catalogue::shipped());
      CHECK(std::ranges::any_of(expected.second, [&name = id](const std::string& fact) {
        return fact.starts_with(name + ": ");
      }));
      CHECK(on_both(garbled) == expected);
      CHECK_THAT(hosts.shown(1) + hosts.shown(1, "notes"), Contains("zzz"));
    }
}

TEST_CASE("a_host_of_an_earlier_release_has_its_problems_shown_and_filed") {
  Reporting hosts;
  hosts.on_the_ring = [](wire::HostReport report) {
    report.with_ids = report.with_commands = false;
    return over_the_ring(report);
  };
  const auto guest = hosts.loop(0).member().guests().at(0).entry.name;
  hosts.local[1] = {{"volume-held"_problem,
                     core::about(hosts.id(1)),
                     {{"error", "/v: is held for planned work"}}},
                    {"guest-not-ended"_problem, core::about_guest(guest)}};
  hosts.run(2);
  CHECK_THAT(decided(hosts, 0),
             Catch::VectorContains(std::string("held")) &&
                 Catch::VectorContains(std::string("volume-held: volume failed")));
  CHECK_THAT(
      boost::json::serialize(mapping::write(guest_show(hosts.sight(0), {guest}).value().problems)),
      Contains("is to be stopped on n2") && Contains("unidentified"));
}

TEST_CASE("a_guests_name_files_no_problem_and_is_not_taken_for_a_host") {
  const std::string name = GENERATE("corosync-qnetd", "outlet-shop", "ESXi host 2", "it's here");
  Reporting hosts;
  hosts.on_the_ring = over_the_ring;
  hosts.local[0] = {{"guest-start-delayed"_problem,
                     core::about(hosts.id(1)),
                     {{"name", name}, {"reason", "is slow"}}}};
  hosts.local[1] = {{"guest-failed"_problem, core::about_guest(name)}};
  hosts.run(2);
  const auto seen = doctor::daemon_view(status(hosts.sight(0)), {});
  doctor::CheckResult result;
  for (const char* check : {"ring", "bmc"}) doctor::add_status_problems(check, seen, result);
  CHECK(result.findings.empty());
  doctor::add_status_problems("domain", seen, result);
  CHECK(std::ranges::count(result.findings, name + " is slow", &doctor::Finding::what) == 1);
  CHECK(std::ranges::count(result.findings, name, &doctor::Finding::where) == 1);
}

TEST_CASE("a_guests_name_in_a_text_of_the_core_is_kept") {
  const auto config = two_hosts();
  const std::vector<std::string> names{"ESXi host 2"};
  const catalogue::Speaker speaker{
      config, HostId{1}, [&]() -> const auto& { return names; }};  // namespace wardom::daemon
  CHECK(speaker.in_text("host 2 runs ESXi host 2") == "n2 runs ESXi host 2");
}

TEST_CASE("a_name_in_a_command_is_one_word_for_a_shell") {
  const auto remedy_for = [](const char* name) {
    return in_words(core::Problem{"guest-failed"_problem, core::about_guest(name)}).remedy;
  };
  CHECK(remedy_for("web-1") == "start it: `wardomctl guest retry web-1`");
  CHECK(remedy_for("Bob's {vm}") == R"(start it: `wardomctl guest retry 'Bob'\''s {vm}'`)");
}

}  // namespace wardom::daemon
