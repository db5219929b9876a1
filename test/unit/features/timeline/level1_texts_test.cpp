// The texts of format level 1 that programs read back: step names, the proof in a verdict's text,
// and references to hosts. Released hosts send and store them, so they are pinned here.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/host_names.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/features/timeline/history/archive.hpp"
#include "libha/wire/step_proof.hpp"
#include "test/unit/features/api_fixture.hpp"

namespace wardom::daemon {

TEST_CASE("steps_keep_their_spellings") {
  using core::Step;
  const std::vector<std::pair<Step, std::string>> spellings{{Step::none, ""},
                                                            {Step::last_sign, "last-sign"},
                                                            {Step::suspect, "suspect"},
                                                            {Step::fence, "fence"},
                                                            {Step::power, "power"},
                                                            {Step::power_off, "power-off"},
                                                            {Step::held, "held"},
                                                            {Step::confirm_dead, "confirm-dead"},
                                                            {Step::verdict, "verdict"},
                                                            {Step::failed, "failed"},
                                                            {Step::parting, "parting"},
                                                            {Step::stays, "stays"},
                                                            {Step::yielded, "yielded"},
                                                            {Step::waits, "waits"},
                                                            {Step::unplaced, "unplaced"},
                                                            {Step::given, "given"},
                                                            {Step::assigned, "assigned"},
                                                            {Step::withdrawn, "withdrawn"},
                                                            {Step::claimed, "claimed"},
                                                            {Step::starting, "starting"},
                                                            {Step::locked, "locked"},
                                                            {Step::timeout, "timeout"},
                                                            {Step::stuck, "stuck"},
                                                            {Step::aborted, "aborted"},
                                                            {Step::refused, "refused"},
                                                            {Step::running, "running"},
                                                            {Step::finished, "finished"},
                                                            {Step::guard_started, "guard-started"},
                                                            {Step::guard_stopped, "guard-stopped"}};
  for (const auto& [step, text] : spellings) {
    CHECK(core::to_text(step) == text);
    CHECK(core::StepName(text) == step);
  }
}

TEST_CASE("verdict_text_carries_its_proof") {
  const std::vector<std::pair<Proof, std::string>> texts{
      {Proof::power_off, "dead, by power-off: a: b"},
      {Proof::lease_expired, "dead, by lease-expired: a: b"},
      {Proof::rebooted, "dead, by rebooted: a: b"},
      {Proof::released, "dead, by released: a: b"},
      {Proof::operator_word, "dead, by operator: a: b"}};
  wire::StepMessage step;
  for (const auto& [proof, text] : texts) {
    CHECK(core::verdict_text(proof, "a: b") == text);
    step.text = text;
    step.step = core::Step::verdict;
    CHECK(wire::proof_of(step) == proof);
    step.step = core::Step::refused;
    CHECK(wire::proof_of(step) == Proof::none);
  }
  CHECK(core::proof_of_verdict("silent") == Proof::none);
}

TEST_CASE_METHOD(ApiFixture, "steps_and_proofs_of_a_newer_release_are_stored_and_shown") {
  wire::StepMessage verdict{HostId{1},
                            {},
                            now(),
                            HostId{2},
                            {},
                            "decider",
                            core::Step::verdict,
                            "dead, by reservation: its key is gone"};
  verdict.recovery.bytes[0] = 7;
  auto unknown = verdict;
  unknown.step = core::StepName("rebalanced");
  unknown.text = "to host 1";
  const auto file = storage.root + "/recoveries.jsonl";
  {
    Archive archive(file);
    archive.add(verdict);
    archive.add(unknown);
  }
  const auto loaded = Archive(file).load();
  REQUIRE(loaded == std::vector{verdict, unknown});

  sight();
  for (const auto& step : loaded) hosts->domain.hosts[0]->loop->remember(step);
  const auto shown = ask({{"do", "timeline"}}).at("result");
  CHECK(shown.at("proof") == "reservation");
  CHECK(shown.at("steps").at(1).at("what") == "rebalanced");
  CHECK(shown.at("steps").at(1).at("detail") == "to n1");
}

TEST_CASE("references_to_hosts_become_names") {
  const std::string name = "n3";
  const auto named = [&](const std::string& text) {
    return core::with_host_names(text, [&](HostId id) { return id.value == 3 ? &name : nullptr; });
  };
  CHECK(core::host_text(HostId{3}) == "host 3");
  CHECK(named(core::hosts_text({HostId{3}, HostId{31}})) == "n3, host 31");
  CHECK(named("(host 3) of host 3") == "(n3) of n3");
  CHECK(named("ghost 3 on this host ") == "ghost 3 on this host ");
}

}  // namespace wardom::daemon
