#include "libha/core/migration/link_history.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>

namespace wardom::core {
namespace {

struct Learning {
  using Kind = MigrationEvent::Kind;
  LinkHistory history;
  Instant now;

  bool tell(Kind kind, std::uint8_t guest, std::uint64_t limit_mib = 0) {
    MigrationEvent event{kind, {}};
    event.guest.bytes[0] = guest;
    event.spec.link = Link::storage;
    event.spec.rate_mib = limit_mib;
    return history.on_event(event, now);
  }
  // With a second of overhead.
  void send(std::uint8_t guest, std::uint64_t mib, std::uint64_t mib_per_second) {
    MigrationProgress last;
    last.guest.bytes[0] = guest;
    last.completed = true;
    last.total_bytes = last.sent_bytes = mib << 20U;
    last.bytes_per_second = mib_per_second << 20U;
    history.on_progress(last);
    now = now + std::chrono::milliseconds{1000 + 1000 * mib / mib_per_second};
  }
  bool migrate(std::uint64_t mib, std::uint64_t mib_per_second, std::uint64_t limit_mib = 0) {
    tell(Kind::began, 1, limit_mib);
    send(1, mib, mib_per_second);
    return tell(Kind::done, 1);
  }
  std::uint64_t known_mib() const { return history.of(Link::storage).bytes_per_second >> 20U; }
};

TEST_CASE_METHOD(Learning, "a_link_is_known_by_its_own_migrations") {
  CHECK(migrate(1000, 100));
  CHECK(history.of(Link::storage) == LinkMemory{100U << 20U, std::chrono::seconds{1}});
  CHECK(history.of(Link::mgmt) == LinkMemory{});
  migrate(900, 90);
  CHECK(known_mib() == 95);
}

TEST_CASE_METHOD(Learning, "a_rate_limit_is_not_taken_for_the_link") {
  migrate(1000, 100);
  migrate(1000, 10, 10);
  CHECK(known_mib() == 100);
  migrate(1000, 200, 200);
  CHECK(known_mib() == 200);
}

TEST_CASE_METHOD(Learning, "the_rate_is_taken_from_the_readings_while_memory_flows") {
  tell(Kind::began, 1);
  MigrationProgress reading;
  reading.guest.bytes[0] = 1;
  for (const unsigned mib : {0U, 10U, 50U, 90U}) {
    reading.elapsed += std::chrono::seconds{1};
    reading.sent_bytes = mib << 20U;
    history.on_progress(reading);
  }
  send(1, 100, 1000);
  tell(Kind::done, 1);
  CHECK(known_mib() == 40);
}

TEST_CASE_METHOD(Learning, "the_last_reading_may_follow_the_end") {
  tell(Kind::began, 1);
  CHECK_FALSE(tell(Kind::done, 1));
  send(1, 1000, 100);
  CHECK(known_mib() == 100);
}

TEST_CASE_METHOD(Learning, "a_tiny_guest_shows_only_the_overhead") {
  CHECK(migrate(1, 1000));
  CHECK(known_mib() == 0);
  CHECK(history.of(Link::storage).overhead == std::chrono::milliseconds{1001});
}

TEST_CASE_METHOD(Learning, "jobs_that_fail_or_share_the_link_show_nothing") {
  tell(Kind::began, 1);
  send(1, 1000, 100);
  CHECK_FALSE(tell(Kind::failed, 1));
  tell(Kind::began, 1);
  tell(Kind::began, 2);
  send(1, 1000, 50);
  send(2, 1000, 50);
  CHECK_FALSE(tell(Kind::done, 1));
  CHECK_FALSE(tell(Kind::done, 2));
  CHECK(known_mib() == 0);
}

}  // namespace
}  // namespace wardom::core
