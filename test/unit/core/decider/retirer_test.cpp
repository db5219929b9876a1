#include "libha/core/decider/retirer.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "libha/core/base/fourth_level.hpp"

namespace wardom::core::sample {

TEST_CASE("a_removed_host_retires_only_once_it_is_gone_and_owns_no_guest", "[retirer]") {
  constexpr HostId kFormer{4};
  Cluster c;
  c.lock.value.directory.push_back({kFormer});
  c.decisions[kSelf].level = kFourthLevel;
  c.tables[kFormer].guests = {held_guest(1)};
  CellSeen slot;
  slot.cell = {Region::slot, kFormer.value};
  slot.health = CellHealth::valid;
  slot.incarnation = boot(5);
  const auto due_when = [&](SlotState state, std::int64_t ms) {
    slot.content.emplace<Slot>().state = state;
    c.evidence.on_former_slots({slot});
    c.read_all(ms);
    c.read_all(ms + 1);
    return due_retirement(c.evidence, c.board, kFormer);
  };
  CHECK_FALSE(due_when(SlotState::left, 10));
  c.tables[kFormer].guests[0].phase = GuestPhase::yielded;
  CHECK_FALSE(due_when(SlotState::up, 20));
  CHECK(due_when(SlotState::left, 30).value().keeps_records());
  c.tables[kFormer].guests.clear();
  CHECK_FALSE(due_when(SlotState::left, 40).value().keeps_records());
}

}  // namespace wardom::core::sample
