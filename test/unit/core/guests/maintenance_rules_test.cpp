#include "libha/core/guests/maintenance_rules.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "guest_goes_home_when_the_maintenance_that_it_left_for_is_over",
                 "[maintenance_rules]") {
  auto own = held_entry();
  own.home = {kPeer, WallTime{7}};
  stored[kPeer].maintenance = Maintenance{true, true, WallTime{7}, ""};
  load({own});
  CHECK_FALSE(maintenance_move(board, table, own));
  stored[kPeer].maintenance->on = false;
  read();
  const auto move = maintenance_move(board, table, own);
  REQUIRE(move);
  CHECK(move->to == kPeer);
  CHECK_FALSE(move->restart);
  stored[kPeer].maintenance->since = WallTime{8};
  read();
  CHECK_FALSE(maintenance_move(board, table, own));
}

TEST_CASE_METHOD(GuestsRig, "guest_keeps_a_home_that_is_still_in_maintenance",
                 "[maintenance_rules]") {
  stored[kSelf].maintenance = Maintenance{true, false, WallTime{9}, ""};
  stored[kPeer].maintenance = Maintenance{true, false, WallTime{7}, ""};
  load();
  auto native = held_entry();
  auto visitor = held_entry(2);
  visitor.home = {kPeer, WallTime{7}};
  record_home(board, table, native);
  record_home(board, table, visitor);
  CHECK(native.home == Home{kSelf, WallTime{9}});
  CHECK(visitor.home.host == kPeer);
}

}  // namespace wardom::core::sample
