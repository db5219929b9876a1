// What the state volume's records forbid while no wardomd runs.
#include <catch2/catch.hpp>
#include <string>
#include <utility>

#include "agents/wardomctl/push/volume_check.hpp"
#include "libha/text/join.hpp"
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
    slot.view.writer = host.id;
    slot.view.domain = host.domain;
    slot.record.emplace().state = state;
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

std::string refusals_for(const Config& after, const disk::Survey& records,
                         DomainId domain = DomainId{1}) {
  HostPlan plan;
  judge_by_records(site(), after, domain, records, plan);
  return joined(plan.refusals);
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

TEST_CASE("a_used_id_stays_in_its_domain") {
  const auto split = site("", 3, 2);
  CHECK_THAT(refusals_for(split, slots_in(SlotState::left), DomainId{2}),
             Contains("n3 has an id whose records belong to another domain"));
  CHECK(refusals_for(split, {}, DomainId{2}).empty());
}
