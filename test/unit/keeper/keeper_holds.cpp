#include <catch2/catch.hpp>

#include "agents/keeper/hold_history.hpp"

namespace wardom::keeper {

TEST_CASE("after_a_lost_hold_a_slot_is_suspect_until_it_advances") {
  const auto at = [](int second) { return Instant{} + std::chrono::seconds{second}; };
  HoldHistory history("");
  const auto suspect = [&](std::uint64_t sequence) {
    return history.suspect(2, Slot{}, Sequence{sequence});
  };
  CHECK_FALSE(history.on_use(VolumeUse::held, Sequence{2}, at(1), at(2)));
  CHECK_FALSE(suspect(900));
  CHECK(history.on_use(VolumeUse{}, Sequence{1}, at(3), at(4)));
  CHECK(suspect(500));
  CHECK_FALSE(suspect(501));
  // A still older snapshot.
  CHECK(suspect(100));
  CHECK(suspect(101));
  CHECK_FALSE(suspect(102));
}

}  // namespace wardom::keeper
