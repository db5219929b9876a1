#include "libha/core/guests/own_table.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "table_is_loaded_only_from_a_read_after_ready", "[own_table]") {
  stored[kSelf].guests = {held_entry()};
  read();
  pass(seconds{1});
  CHECK(table.on_ready(ready, now()));
  CHECK_FALSE(table.load(turn));
  read();
  REQUIRE(table.load(turn));
  CHECK(table.find_held(kWeb) != nullptr);
  CHECK(table.settled());
  CHECK_FALSE(table.on_ready(ready, now()));
  ready.incarnation = boot(6);
  CHECK(table.on_ready(ready, now()));
  CHECK_FALSE(table.loaded());
  CHECK(table.find_held(kWeb) == nullptr);
}

TEST_CASE_METHOD(GuestsRig, "unreadable_table_is_not_loaded_and_is_reported_once", "[own_table]") {
  table.on_ready(ready, now());
  damage_table(kSelf);
  CHECK_FALSE(table.load(turn));
  CHECK_FALSE(table.load(turn));
  CHECK(orders.notes.size() == 1);
  CHECK(problems_of(table).size() == 1);
}

TEST_CASE_METHOD(GuestsRig, "table_writes_that_keep_failing_are_a_problem", "[own_table]") {
  load_running();
  table.change(kWeb)->up = true;
  for (const std::size_t problems : {0U, 1U}) {
    table.flush(turn);
    auto answer = store_table();
    answer.acknowledged = false;
    CHECK_FALSE(table.on_written(answer, turn));
    CHECK(problems_of(table).size() == problems);
    pass(timing.feed_window);
  }
  write();
  CHECK(problems_of(table).empty());
}

TEST_CASE_METHOD(GuestsRig, "restarted_daemon_withdraws_its_offers_of_stores", "[own_table]") {
  stored[kSelf].offers = {"bridge:br0", "reaches:" + to_uuid(kWeb)};
  load();
  table.record_resources();
  write();
  CHECK(stored[kSelf].offers == std::vector<std::string>{"bridge:br0"});
}

TEST_CASE_METHOD(GuestsRig, "failed_table_write_is_retried_after_a_pause", "[own_table]") {
  load();
  table.on_offers({{"bridge:br0"}});
  table.record_resources();
  table.flush(turn);
  auto answer = store_table();
  answer.acknowledged = false;
  CHECK_FALSE(table.on_written(answer, turn));
  table.flush(turn);
  CHECK(orders.tables.empty());
  pass(table.next_deadline() - now());
  write();
  CHECK(table.settled());
}

TEST_CASE_METHOD(GuestsRig, "release_waits_for_the_write_in_flight_and_drops_later_changes",
                 "[own_table]") {
  load({held_entry()});
  table.change(kWeb)->priority = 1;
  table.flush(turn);
  table.change(kWeb)->priority = 2;
  CHECK_FALSE(table.begin_release(now()));
  table.on_written(store_table(), turn);
  REQUIRE(table.begin_release(now()));
  read();
  REQUIRE(table.load(turn));
  CHECK(entry().priority == 1);
  mark_yielded(*table.change(kWeb), "", {});
  CHECK_FALSE(table.released_all());
  write();
  CHECK(table.released_all());
}

}  // namespace wardom::core::sample
