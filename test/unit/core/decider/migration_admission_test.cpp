#include "libha/core/decider/migration_admission.hpp"

#include <catch2/catch.hpp>
#include <cstdint>

#include "core/decider_samples.hpp"

namespace wardom::core::sample {
namespace {

// One job from each host, and one to each.
struct Admitting : Cluster {
  static MigrationPolicy policy() {
    MigrationPolicy policy;
    policy.max = policy.max_incoming = 1;
    return policy;
  }
  MigrationAdmission admission{board, cell, policy()};

  static PleaseAssign ask(std::uint8_t guest, HostId from, HostId to, std::int32_t priority = 0) {
    return {from, boot(5), {}, guest_id(guest), priority, false, to};
  }
  void assign(std::uint8_t guest, HostId from, HostId to) {
    auto& assignment = cell.change().assignments.emplace_back();
    assignment.guest = guest_id(guest);
    assignment.cause = Cause::migrate;
    assignment.from = from;
    assignment.target = to;
  }
};

}  // namespace

TEST_CASE_METHOD(Admitting, "open_assignments_use_up_the_budgets", "[migration_admission]") {
  assign(1, kSelf, kThird);
  CHECK_FALSE(admission.admits(ask(2, kSelf, kPeer), at(0)));
  CHECK_FALSE(admission.admits(ask(2, kPeer, kThird), at(0)));
  CHECK(admission.admits(ask(2, kPeer, kSelf), at(0)));
}

TEST_CASE_METHOD(Admitting, "a_free_place_is_kept_for_the_first_in_rank_while_it_asks",
                 "[migration_admission]") {
  admission.remember(ask(1, kPeer, kThird, 5), at(0));
  CHECK_FALSE(admission.admits(ask(2, kSelf, kThird, 5), at(1000)));
  CHECK(admission.admits(ask(2, kSelf, kThird, 6), at(1000)));
  CHECK(admission.admits(ask(1, kPeer, kThird, 5), at(1000)));
  CHECK(admission.admits(ask(2, kSelf, kThird, 5), at(3000)));
}

TEST_CASE_METHOD(Admitting, "a_blocked_request_holds_up_others_only_once_it_is_overdue",
                 "[migration_admission]") {
  assign(1, kPeer, kSelf);
  const auto other = ask(3, kSelf, kThird);
  std::int64_t ms = 0;
  for (; ms < whole_ms(kMigrationAgingPeriod); ms += 1000) {
    admission.remember(ask(2, kPeer, kThird, 9), at(ms));
    REQUIRE(admission.admits(other, at(ms)));
  }
  CHECK_FALSE(admission.admits(other, at(ms)));
}

}  // namespace wardom::core::sample
