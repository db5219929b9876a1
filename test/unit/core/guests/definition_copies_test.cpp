#include "libha/core/guests/definition_copies.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {
namespace {

// With the mark that was written when its content was `base`.
std::string made_from(const std::string& base, const std::string& content) {
  return "<domain>\n <metadata><wardom:guest protected='yes' revision=\"" +
         revision_of("<domain><" + base + "/></domain>").own + "\"/></metadata>\n <" + content +
         " /></domain>";
}

GuestEntry recorded_as(const std::string& xml) {
  auto entry = held_entry();
  entry.xml = xml;
  return entry;
}

}  // namespace

TEST_CASE("a_revision_is_frozen_and_ignores_the_mark", "[definition_copies]") {
  CHECK(revision_of("a").own == std::to_string(0xaf63dc4c8601ec8c));
  CHECK(revision_of(made_from("a", "a")).marked == revision_of(made_from("b", "a")).own);
  CHECK(revision_of("<wardom:guest revision=").marked.empty());
}

TEST_CASE("a_copy_is_an_edit_only_if_it_was_made_from_the_record", "[definition_copies]") {
  using enum Lineage;
  const auto current = made_from("b", "b");
  const auto unmarked = made_from("a", "b");
  const auto [record, reports, on_last_host, elsewhere] =
      GENERATE_COPY(table<std::string, std::vector<std::string>, Lineage, Lineage>({
          {current, {unmarked}, same, same},
          {current, {made_from("b", "c")}, edited, edited},
          {current, {made_from("a", "a")}, stale, stale},
          {current, {made_from("a", "a"), made_from("a", "c")}, stale, stale},
          {current, {current, made_from("a", "a")}, edited, edited},
          {current, {"<own/>"}, stale, stale},
          {current, {"", "<own/>"}, edited, stale},
          {unmarked, {made_from("a", "a")}, stale, stale},
          {unmarked, {made_from("a", "c")}, edited, stale},
      }));
  DefinitionCopies copies;
  for (const auto& xml : reports) copies.on_report({kWeb, "g1", xml}, nullptr);
  CHECK(copies.lineage(recorded_as(record), true) == on_last_host);
  CHECK(copies.lineage(recorded_as(record), false) == elsewhere);
}

TEST_CASE("an_older_file_that_appears_while_libvirtd_is_away_was_restored", "[definition_copies]") {
  const auto current = made_from("b", "b");
  const auto [found, away, restored] = GENERATE_COPY(table<std::string, bool, bool>({
      {made_from("a", "a"), true, true},
      {made_from("a", "a"), false, false},
      {"<domain><wardom:guest protected='yes'/></domain>", true, true},
      {made_from("b", "c"), true, false},
      {"<own/>", true, false},
  }));
  DefinitionCopies copies;
  copies.on_report({kWeb, "g1", current}, nullptr);
  copies.on_libvirt_disconnected();
  if (!away) copies.on_report({kWeb, "g1", current}, nullptr);
  copies.on_report({kWeb, "g1", found}, nullptr);
  CHECK(copies.was_restored(recorded_as(current)) == restored);
}

TEST_CASE("what_a_start_defines_is_no_edit", "[definition_copies]") {
  const auto record = recorded_as(made_from("a", "a"));
  DefinitionCopies copies;
  copies.on_report({kWeb, "g1", made_from("a", "respelt")}, &record);
  CHECK(copies.lineage(record, false) == Lineage::same);
  copies.on_report({kWeb, "g1", made_from("a", "b")}, &record);
  CHECK(copies.lineage(record, false) == Lineage::edited);
}

TEST_CASE_METHOD(GuestsRig, "edit_after_a_refusal_counts_only_if_nobody_can_run_the_guest",
                 "[definition_copies]") {
  auto refusal = recorded_as(made_from("a", "a"));
  stored[kThird].guests = {refusal};
  refusal.phase = GuestPhase::refused;
  refusal.generation = Generation{4};
  refusal.recovery = RecoveryId{random.bits()};
  load({refusal});
  const bool dead = GENERATE(false, true);
  if (dead) pronounce_dead(kThird);
  recorder.record_definition({kWeb, "g1", made_from("a", "b")}, turn);
  recorder.tick(turn);
  CHECK(entry().xml == made_from("a", dead ? "b" : "a"));
  CHECK(entry().phase == (dead ? GuestPhase::yielded : GuestPhase::refused));
}

}  // namespace wardom::core::sample
