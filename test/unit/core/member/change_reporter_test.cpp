#include "libha/core/member/change_reporter.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

struct ReporterRig : MemberRig {
  ChangeReporter reporter{settings, evidence, board, lease, volume, election};

  ReporterRig() {
    join();
    read_slots(0);
  }
  std::vector<Event> events() const {
    std::vector<Event> raised;
    for (const auto& note : orders.notes)
      if (note.event != Event::none) raised.push_back(note.event);
    return raised;
  }
};

}  // namespace

TEST_CASE("a_lasting_silence_is_an_event_unless_a_decider_that_is_heard_raises_it") {
  const bool peer_decides = GENERATE(false, true);
  ReporterRig rig;
  if (peer_decides) rig.store_lock(kPeer);
  const auto report = [&](std::int64_t ms) {
    rig.hear(kPeer, ms);
    rig.election.tick({}, rig.turn(ms));
    rig.reporter.report_hosts(rig.turn(ms));
  };
  rig.hear(kThird, 0);
  report(0);
  report(500);
  CHECK(rig.noted("alive -> suspect"));
  CHECK(rig.events().empty());
  report(1800);
  CHECK(rig.events() == (peer_decides ? std::vector<Event>{} : std::vector{Event::host_suspected}));
  report(1900);
  CHECK(rig.orders.notes.empty());
}

TEST_CASE("a_link_is_reported_lost_only_beside_one_that_works") {
  ReporterRig rig;
  rig.reporter.report_links(rig.turn(0));
  rig.reporter.report_links(rig.turn(1000));
  CHECK(rig.orders.notes.empty());
  for (const std::int64_t ms : {1000, 1399, 1400}) {
    rig.evidence.on_beat(rig.next_beat(kPeer, Link::mgmt), at(ms));
    rig.reporter.report_links(rig.turn(ms));
    CHECK(rig.noted("the storage link carries no heartbeats") == (ms == 1400));
  }
  for (const std::int64_t ms : {1500, 1900}) {
    rig.hear(kPeer, ms);
    rig.reporter.report_links(rig.turn(ms));
  }
  CHECK(rig.events() == std::vector{Event::link_back});
}

TEST_CASE("each_version_of_the_lock_is_reported_once") {
  ReporterRig rig;
  rig.hear(kPeer, 0);
  for (const std::uint64_t version : {1U, 2U}) {
    rig.store_lock(kPeer, version);
    rig.election.tick({}, rig.turn(0));
    rig.reporter.report_decider({}, rig.turn(0));
    CHECK(rig.noted("host 2 owns the domain lock, version " + std::to_string(version)));
    CHECK(rig.events().empty());  // the owner raises it
    rig.reporter.report_decider({}, rig.turn(0));
    CHECK(rig.orders.notes.empty());
  }
}

TEST_CASE("reads_that_stop_and_resume_are_reported") {
  ReporterRig rig;
  rig.reporter.report_volume(rig.turn(10'000));
  CHECK(rig.orders.notes.empty());
  rig.reporter.report_volume(rig.turn(10'001));
  CHECK(rig.events() == std::vector{Event::storage_lost});
  rig.read_slots(11'000);
  rig.reporter.report_volume(rig.turn(11'000));
  CHECK(rig.events() == std::vector{Event::storage_back});
}

}  // namespace wardom::core::sample
