#include "libha/core/guests/idle_guests.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "guest_with_anything_in_progress_is_not_idle", "[idle_guests]") {
  load_running();
  CHECK(idle.is_idle(entry()));
  SECTION("request") { requests.add_start({kRequest, held_entry(), seconds{1}}, now()); }
  SECTION("stop") { stopper.begin(kWeb, {"test"}); }
  SECTION("migration") { migrator.begin(assigned(Cause::migrate, kSelf, kPeer), {}, now()); }
  CHECK_FALSE(idle.is_idle(entry()));
}

TEST_CASE_METHOD(GuestsRig, "only_guests_that_wardom_keeps_running_are_supervised",
                 "[idle_guests]") {
  load_running();
  CHECK(idle.is_supervised(entry()));
  SECTION("Pacemaker's") { table.change(kWeb)->manager = Manager::pacemaker; }
  SECTION("stopped") { table.change(kWeb)->wanted = Wanted::stopped; }
  CHECK(idle.is_idle(entry()));
  CHECK_FALSE(idle.is_supervised(entry()));
}

}  // namespace wardom::core::sample
