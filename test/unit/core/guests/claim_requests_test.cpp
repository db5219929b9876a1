#include "libha/core/guests/claim_requests.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "request_is_repeated_until_claimed_and_fails_when_overdue",
                 "[claim_requests]") {
  load();
  requests.add_protect(kRequest, held_entry(), turn);
  CHECK(requests.next_deadline({}) == now() + kAssignRequestInterval);
  CHECK(requests.next_deadline({kWeb}) == now() + kProtectTimeout);
  pass(kAssignRequestInterval);
  requests.tick({kWeb}, turn);
  CHECK(orders.asks.size() == 1);
  requests.tick({}, turn);
  CHECK(orders.asks.size() == 2);
  pass(kProtectTimeout);
  requests.tick({}, turn);
  CHECK_FALSE(take_reply().ok);
  CHECK_FALSE(requests.contains(kWeb));
}

TEST_CASE_METHOD(GuestsRig, "request_succeeds_once_the_holding_is_stored", "[claim_requests]") {
  load();
  requests.add_protect(kRequest, held_entry(), turn);
  requests.fail_start(kWeb, "concerns only starts", turn);
  table.change().guests = {held_entry()};
  requests.reply_to_fulfilled(turn);
  CHECK(orders.replies.empty());
  write();
  requests.reply_to_fulfilled(turn);
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(GuestsRig, "overdue_start_names_the_owner", "[claim_requests]") {
  stored[kPeer].guests = {held_entry()};
  load();
  requests.add_start({kRequest, held_entry(), seconds{1}}, now());
  pass(seconds{1});
  requests.tick({}, turn);
  CHECK(mentions(take_reply().text, "g1 is host 2's"));
}

}  // namespace wardom::core::sample
