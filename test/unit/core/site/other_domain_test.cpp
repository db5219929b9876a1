#include "libha/core/site/other_domain.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/core_samples.hpp"

namespace wardom::core::sample::other_domain {
namespace {

constexpr DomainId kWard{1};
constexpr DomainId kGuardian{2};

// A ward of one host, whose slot stands still.
struct Watch {
  OtherDomain ward{kWard, {kPeer}, {}, kGuardian, Timing{}, VolumeReady{}};
  CellSeen cell{slot(kPeer, 7)};
  Ticket last;
  Random random{1};
  Instant now{at(0)};

  Watch() {
    content().t_f_ms = 20'000;
    content().w_ms = 10'000;
    ward.on_observer(true, true, now);
  }
  Slot& content() { return std::get<Slot>(cell.content); }
  void run(int length_s, bool heard) {
    for (int i = 0; i < length_s; ++i) {
      now = now + seconds{1};
      if (heard) ward.on_request({kPeer, kSelf, boot(5), now, false}, now);
      Orders orders;
      Turn turn{{now, {}}, orders, last, random};
      ward.read(true, turn);
      REQUIRE(ward.on_read({orders.reads.at(0).ticket, {cell}}, now));
    }
  }
};

}  // namespace

TEST_CASE_METHOD(Watch, "no_lease_of_a_ward_expires_while_its_host_is_heard") {
  run(120, true);
  CHECK_FALSE(ward.gone().has_value());
  run(10, false);
  CHECK(ward.gone().has_value());
}

TEST_CASE_METHOD(Watch, "a_ward_without_a_lease_or_with_another_guardian_cannot_be_timed") {
  bool expires = false;
  SECTION("no watchdog") { content().w_ms = 0; }
  SECTION("another guardian") {
    content().rides_out = true;
    content().guardian = DomainId{3};
  }
  SECTION("this guardian") {
    content().rides_out = true;
    content().guardian = kGuardian;
    expires = true;
  }
  run(1, true);
  CHECK(ward.leases_can_expire(now) == expires);
}

}  // namespace wardom::core::sample::other_domain
