// What the state volume's records forbid while no wardomd runs.
#include <catch2/catch.hpp>
#include <string>
#include <utility>

#include "libha/admin/push/volume_check.hpp"
#include "libha/admin/setup/used_slots.hpp"
#include "libha/base/text/join.hpp"
#include "push_samples.hpp"

using namespace wardom;
using namespace wardom::push;
using Catch::Contains;
using samples::site;

namespace {

disk::Survey slots_in(SlotState state) {
  disk::Survey records;
  for (const auto& host : site().hosts) {
    auto& slot = records.slots.emplace_back();
    slot.view.cell.index = host.id.value;
    slot.view.domain = host.domain;
    slot.record.emplace().state = state;
    slot.record->host_name = host.name;
  }
  return records;
}

void add_holder(disk::Survey& records, HostId host, Generation generation) {
  auto& table = records.tables.emplace_back();
  table.view.writer = host;
  auto& entry = table.record.emplace().guests.emplace_back();
  entry.name = "g1";
  entry.phase = GuestPhase::holding;
  entry.generation = generation;
}

// On the machine that has written the slots, unless it is another.
std::string refusals_on(const char* self, const Config& before, const Config& after,
                        const disk::Survey& records, bool is_another_machine = false) {
  Bits128 machine;
  machine.bytes.front() = is_another_machine ? 1 : 0;
  HostPlan plan;
  judge_by_records(before, after, *after.find_host(self), setup::used_slots_in(records, machine),
                   plan);
  return joined(plan.refusals);
}

std::string refusals_for(const Config& after, const disk::Survey& records,
                         DomainId domain = DomainId{1}) {
  return refusals_on(after.members(domain).front()->name.c_str(), site(), after, records);
}

}  // namespace

TEST_CASE("a_host_is_removed_only_once_it_has_left_or_is_dead") {
  auto records = slots_in(SlotState::up);
  CHECK(refusals_for(site(), records).empty());
  CHECK_THAT(refusals_for(site("", 2), records), Contains("n3 is removed") && Contains("neither"));
  CHECK(refusals_for(site("", 2), slots_in(SlotState::left)).empty());
  CHECK(refusals_for(site("", 2), {}).empty());
  records.decisions.emplace_back().record.emplace().verdicts.emplace_back().host = HostId{3};
  CHECK(refusals_for(site("", 2), records).empty());
}

TEST_CASE("a_removed_host_that_has_booted_again_needs_its_id_only_once_admitted") {
  auto records = slots_in(SlotState::up);
  auto& decided = records.ballots.emplace_back();
  decided.view.writer = HostId{1};
  decided.view.domain = DomainId{1};
  auto& directory = decided.record.emplace().value.directory;
  directory = {{HostId{1}}, {HostId{2}}};
  const auto two = site("", 2);
  CHECK_THAT(refusals_for(two, records), Contains("neither"));  // it may be joining
  records.decisions.emplace_back().record.emplace().retirements.emplace_back().host = HostId{3};
  CHECK(refusals_for(two, records).empty());
  CHECK(refusals_on("n1", two, two, records).empty());
  directory.push_back({HostId{3}});
  CHECK_THAT(refusals_for(two, records), Contains("neither"));
}

TEST_CASE("a_stopped_owner_of_guests_keeps_its_id") {
  auto records = slots_in(SlotState::left);
  add_holder(records, HostId{3}, Generation{1});
  CHECK_THAT(refusals_for(site("", 2), records), Contains("owns guest g1"));
  auto changed = site();
  std::swap(changed.hosts[1].name, changed.hosts[2].name);
  CHECK_THAT(refusals_for(changed, records), Contains("n3 gets another id"));
  changed = site();
  changed.hosts[2].name = "renamed";
  CHECK(refusals_for(changed, records).empty());
  changed.hosts[2].mgmt = "10.1.1.9";
  changed.hosts[2].storage = "10.2.1.9";
  CHECK_THAT(refusals_for(changed, records), Contains("n3 is removed"));
  add_holder(records, HostId{1}, Generation{2});
  CHECK(refusals_for(site("", 2), records).empty());
}

TEST_CASE("a_guest_that_has_not_arrived_belongs_to_its_source") {
  auto records = slots_in(SlotState::left);
  add_holder(records, HostId{3}, Generation{1});
  add_holder(records, HostId{1}, Generation{2});
  records.tables.back().record->guests.back().phase =
      GENERATE(GuestPhase::claimed_incoming, GuestPhase::refused);
  CHECK_THAT(refusals_for(site("", 2), records), Contains("owns guest g1"));
}

TEST_CASE("a_used_id_stays_in_its_domain") {
  const auto split = site("", 3, 2);
  CHECK_THAT(refusals_for(split, slots_in(SlotState::left), DomainId{2}),
             Contains("n3 has an id whose records belong to another domain"));
  CHECK(refusals_for(split, {}, DomainId{2}).empty());
}

TEST_CASE("a_file_that_was_edited_in_place_is_held_against_the_slots") {
  const auto two = site("", 2);
  auto records = slots_in(SlotState::up);
  CHECK_THAT(refusals_on("n1", two, two, records),
             Contains("host 3 (n3) has neither left") && Contains("lacks its id"));
  const auto split = site("", 3, 2);
  CHECK_THAT(refusals_on("n3", split, split, records), Contains("its id in another domain"));
  records.slots.back().view.domain = DomainId{2};
  CHECK(refusals_on("n1", two, two, records).empty());

  records = slots_in(SlotState::left);
  CHECK(refusals_on("n1", two, two, records).empty());
  add_holder(records, HostId{3}, Generation{1});
  CHECK_THAT(refusals_on("n1", two, two, records), Contains("host 3 (n3) owns guest g1"));
}

TEST_CASE("a_dead_host_that_was_removed_does_not_keep_a_new_one_out") {
  auto grown = site("", 4, 4);
  grown.hosts.erase(grown.hosts.begin() + 2);
  auto records = slots_in(SlotState::up);
  add_holder(records, HostId{3}, Generation{1});
  records.decisions.emplace_back().record.emplace().verdicts.emplace_back().host = HostId{3};
  CHECK(refusals_on("n4", grown, grown, records, true).empty());
  ++records.slots.back().view.incarnation.number;
  CHECK_THAT(refusals_on("n4", grown, grown, records, true), Contains("host 3 (n3)"));
}

TEST_CASE("a_running_host_s_id_does_not_go_to_another_machine") {
  auto changed = site();
  changed.hosts[2].name = "fresh";
  const auto records = slots_in(SlotState::up);
  CHECK_THAT(refusals_on("fresh", changed, changed, records, true),
             Contains("gives its id to fresh, another machine"));
  CHECK(refusals_on("fresh", changed, changed, records).empty());
  CHECK(refusals_on("n3", site(), site(), records, true).empty());
  CHECK(refusals_on("fresh", changed, changed, slots_in(SlotState::left), true).empty());
}

TEST_CASE("records_that_cannot_be_read_prove_nothing") {
  auto records = slots_in(SlotState::left);
  SECTION("the slot") { records.slots.back().record.reset(); }
  SECTION("the table") { records.tables.emplace_back().view.cell.index = 3; }
  CHECK_THAT(refusals_for(site("", 2), records),
             Contains("n3 is removed") && Contains("cannot be read"));
  CHECK(refusals_for(site(), records).empty());
}
