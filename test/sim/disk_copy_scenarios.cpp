// A guest with a disk of its host's own migrates by copying it, while something fails at any step.
#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>

#include "libha/core/model/local_disks.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::disk_copy_cases {
namespace {

constexpr std::size_t kCopyHosts = 3;

// The image on one host.
struct Image {
  std::optional<Generation> created_for{};  // until its host has settled its fate
  std::uint64_t writes{0};                  // that it has of the guest's
};

// Host 1 runs the only guest. This plays the hosts' files, and the part of wardomd that keeps them.
struct Copying : Site {
  explicit Copying(std::uint64_t seed) : Site(fast_options(seed, kCopyHosts, 1)) {
    bring_up_guests(1, ms(8000));
    core::Protect protect{ticket(), host(0).loop->member().own_table().guests.at(0)};
    protect.entry.waived = {"file:/srv/data"};
    host(0).replies[protect.request.value] = {guest().id, true};
    d.to_daemon(host(0), us(10), core::Input{protect});
    run_for(ms(1000));
  }
  GuestTruth& guest() { return d.guests[0]; }
  Host& host(std::size_t index) { return *d.hosts[index]; }
  Host* runner() { return d.runner(guest().id); }
  Ticket ticket() { return Ticket{d.ids.next() | (1ULL << 63U)}; }

  void migrate(Host& from, const Host& to) {
    core::MigrateGuest order{ticket(), guest().id, to.id, ms(40000)};
    order.spec.copy_images = {{.target = "vdb", .path = "/srv/data"}};
    from.moves[order.request.value] = {guest().id, to.index};
    d.to_daemon(from, us(10), core::Input{order});
  }

  template <class Holds>
  bool watch(Duration time, Holds holds) {
    return within(time, [&] {
      for (auto& one : d.hosts) {
        write_and_copy(*one);
        if (one->powered && !one->frozen && one->loop && !one->daemon_hung) keep_files(*one);
      }
      return holds();
    });
  }
  void watch(Duration time) {
    watch(time, [] { return false; });
  }

  void write_and_copy(Host& one) {
    auto& image = images.at(one.index);
    const auto arrival = one.arrivals.find(guest().id);
    if (arrival != one.arrivals.end() && arrival->second.whole && arrival->second.job != copied) {
      copied = arrival->second.job;
      if (image) image->writes = writes;
    }
    if (!one.qemus.contains(guest().id)) return;
    if (!image || image->writes != writes)
      d.fail(129, "the guest runs on a stale or incomplete image");
    else
      image->writes = ++writes;
  }

  void keep_files(Host& one) {
    const auto& member = one.loop->member();
    auto& image = images.at(one.index);
    if (image && image->created_for) {
      const auto fate = member.copy_fate(guest().id, *image->created_for);
      if (fate == core::CopyFate::kept) image->created_for.reset();
      if (fate == core::CopyFate::abandoned) image.reset();
    }
    for (const auto& own : member.own_table().guests) {
      if (own.phase != GuestPhase::claimed_incoming || !core::copies_disks(own) ||
          std::exchange(answered.at(one.index), own.generation) == own.generation)
        continue;
      d.to_daemon(
          one, ms(20),
          core::Input{core::ImagesCreated{own.guest, own.generation, image ? "exists" : ""}});
      if (!image) image = Image{own.generation};
    }
  }

  std::uint64_t writes{1};
  std::uint64_t copied{0};  // the last job whose copy is complete
  std::array<std::optional<Image>, kCopyHosts> images{Image{std::nullopt, 1}};
  std::array<Generation, kCopyHosts> answered{};
};

enum class CopyStep : std::uint8_t { created, copying, arrived, yielded };

bool has_reached(Copying& site, CopyStep step) {
  const auto& arrivals = site.host(1).arrivals;
  const auto arrival = arrivals.find(site.guest().id);
  switch (step) {
    case CopyStep::created:
      return site.images[1].has_value();
    case CopyStep::copying:
      return arrival != arrivals.end();
    case CopyStep::arrived:
      return arrival != arrivals.end() && arrival->second.whole;
    case CopyStep::yielded:
      return std::ranges::count(site.host(0).loop->member().own_table().guests, GuestPhase::yielded,
                                &GuestEntry::phase) != 0;
  }
  return false;
}

}  // namespace

TEST_CASE("a_guest_runs_only_on_its_current_image_whatever_fails_during_the_copy") {
  using enum FaultKind;
  const auto step =
      GENERATE(CopyStep::created, CopyStep::copying, CopyStep::arrived, CopyStep::yielded);
  const auto fault = GENERATE(power_cut, reset, daemon_kill, keeper_kill, libvirt_restart, cut_all,
                              storage_stall, volume_outage);
  const auto victim = GENERATE(std::size_t{0}, std::size_t{1}, std::size_t{2});
  INFO("step " << static_cast<int>(step) << ", " << to_text(fault) << " of host " << victim + 1);
  Copying site(1 + static_cast<std::uint64_t>(fault) + victim);
  site.migrate(site.host(0), site.host(1));
  REQUIRE(site.watch(ms(40000), [&] { return has_reached(site, step); }));
  site.strike_now(fault, victim, ms(3000));
  site.watch(ms(40000));
  for (auto& one : site.d.hosts)
    if (!one->powered) site.d.power_on(*one, ms(100));
  REQUIRE(site.watch(ms(120000), [&] { return site.runner() != nullptr; }));
  CHECK(site.images[0].has_value());
  // Where the guest has stayed, nothing stands in the way of another attempt.
  CHECK(site.watch(ms(60000), [&] { return site.runner() == &site.host(1) || !site.images[1]; }));
}

TEST_CASE("after_a_copy_the_guest_waits_for_the_host_that_has_its_disk") {
  for_seeds(4, [](std::uint64_t seed) {
    Copying site(seed);
    site.migrate(site.host(0), site.host(1));
    REQUIRE(site.watch(ms(40000), [&] { return site.runner() == &site.host(1); }));
    site.watch(ms(3000));
    site.migrate(site.host(1), site.host(0));
    site.watch(ms(15000));
    REQUIRE(site.runner() == &site.host(1));
    site.d.power_off(site.host(1), false, kLateAfterOff);
    site.watch(ms(60000));
    CHECK(site.runner() == nullptr);
    site.host(0).definitions[site.guest().id] = site.guest().version;
    CHECK_FALSE(site.d.admin_start(site.host(0), site.guest()));
    site.d.power_on(site.host(1), ms(100));
    CHECK(site.watch(ms(120000), [&] { return site.runner() == &site.host(1); }));
  });
}

}  // namespace wardom::sim::disk_copy_cases
