#include "guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "a_release_of_this_hosts_locks_is_open_until_its_sender_ends_it",
                 "[lock_release_gate]") {
  const auto is_closed_after = [&](Duration time) {
    pass(time);
    read();
    release_gate.tick(now());
    return !release_gate.objection().empty();
  };
  stored[kThird].lock_releases = {{kPeer, boot(5), {}}};
  CHECK_FALSE(is_closed_after(seconds{1}));
  stored[kThird].lock_releases.push_back({kSelf, boot(5), {}});
  CHECK(is_closed_after(seconds{1}));
  CHECK(is_closed_after(10 * kLockReleaseLife));
  SECTION("it is removed") { stored[kThird].lock_releases.pop_back(); }
  SECTION("its sender is gone") {
    SECTION("dead") { pronounce_dead(kThird); }
    SECTION("rebooted") { evidence.on_slot(slot(kThird, 1, 6), now(), now()); }
    CHECK(is_closed_after(seconds{1}));
    CHECK(is_closed_after(kLockReleaseLife));
  }
  CHECK_FALSE(is_closed_after(seconds{2}));
}

}  // namespace wardom::core::sample
