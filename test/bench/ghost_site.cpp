#include "test/bench/ghost_site.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "libha/core/base/check.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::ghosts {
namespace {

constexpr LockVersion kGhostLock{1};

Bits128 bits_of(std::size_t number) {
  Bits128 bits;
  // Spread as real ids are.
  auto mixed = (number + 1) * 0x9e3779b97f4a7c15U;
  for (std::size_t i = 0; i < 8; ++i, mixed >>= 8U)
    bits.bytes.at(i) = static_cast<std::uint8_t>(mixed >> 3U ^ mixed);
  for (std::size_t i = 8; i < 16; ++i, number >>= 8U)
    bits.bytes.at(i) = static_cast<std::uint8_t>(number);
  return bits;
}

Incarnation boot_of(const HostConfig& host) { return {1, bits_of(host.id.value)}; }

// With a definition of the usual 5 KiB.
GuestEntry ghost_guest(std::size_t number, const HostConfig& host) {
  constexpr std::array kKinds{"web", "db", "app", "cache", "mail", "build", "proxy"};
  GuestEntry guest;
  guest.guest = GuestId{bits_of(number)};
  guest.name = std::string(kKinds.at(number % kKinds.size())) + "-" + std::to_string(number + 1);
  guest.generation = Generation{1};
  guest.phase = GuestPhase::holding;
  guest.holder = boot_of(host);
  guest.wanted = number % 97 == 96 ? Wanted::stopped : Wanted::running;
  guest.memory_kib = std::uint64_t{4} << 20U;
  guest.vcpus = 2;
  guest.under = kGhostLock;
  guest.xml = "<domain type='kvm'><uuid>" + to_uuid(guest.guest) + "</uuid><devices>";
  for (std::size_t disk = 0; guest.xml.size() < 5000; ++disk)
    guest.xml +=
        "<disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='none'/>"
        "<source file='/srv/images/" +
        to_uuid(bits_of(number * 64 + disk)) + ".qcow2'/><target bus='virtio'/></disk>";
  guest.xml += "</devices></domain>";
  return guest;
}

void strike(Fault fault, const std::vector<const HostConfig*>& hosts, Decision& decision,
            std::vector<HostTable>& tables) {
  const auto& victim = *hosts.at(1);
  auto& guests = tables.at(1).guests;
  if (fault == Fault::dead_host) {
    decision.verdicts.push_back({victim.id,
                                 boot_of(victim),
                                 Proof::power_off,
                                 kGhostLock,
                                 RecoveryId{bits_of(0)},
                                 {},
                                 {},
                                 "read off twice"});
    for (auto guest : guests) {
      guest.generation = guest.generation.next();
      guest.holder = boot_of(*hosts.at(2));
      tables.at(2).guests.push_back(std::move(guest));
    }
  }
  if (fault == Fault::disarmed) decision.disarmed = {{}, {}, "admin1 on " + victim.name};
  if (fault == Fault::daemon_down)
    tables.at(2).maintenance = {true, false, {}, "operator1 on " + victim.name};
  if (fault == Fault::ill_host) {
    constexpr auto kIll = core::HealthState::quarantined;
    decision.health.hosts.push_back({victim.id, kIll, kIll});
    tables.at(1).health = {.reporting = true,
                           .told = kIll,
                           .causes = {{.calls_for = kIll, .what = "power supply 2 has failed"}}};
  }
  if (fault == Fault::given_up && guests.size() >= 2) {
    guests[0].name = "=<b>\"odd\" & 'name'</b>";
    guests[0].reason = "libvirt: <i>no such bridge</i>";
    guests[0].phase = guests[1].phase = GuestPhase::yielded;
    decision.seeks = {guests[1].guest};
  }
}

Slot ghost_slot(const HostConfig& host, std::size_t members, const Geometry& geometry) {
  Slot slot;
  slot.state = SlotState::up;
  slot.t_f_ms = geometry.t_f_ms;
  slot.w_ms = geometry.w_ms;
  slot.daemon_progress = 1;
  for (std::size_t i = 0; i < members; ++i) slot.sees_disk.set(i);
  slot.sees_mgmt = slot.sees_storage = slot.sees_disk;
  slot.host_name = host.name;
  return slot;
}

}  // namespace

Config numbered_hosts(unsigned domains, unsigned hosts_each) {
  using std::to_string;
  std::string text = "[cluster]\nname = 'test'\n[volume]\npath = '/dev/null'\n";
  for (unsigned id = 1; id <= domains; ++id)
    text += "[[domain]]\nname = 'd" + to_string(id) + "'\nid = " + to_string(id) + "\n";
  for (unsigned id = 1; id <= domains * hosts_each; ++id) {
    const auto address = to_string(id / 250) + "." + to_string(id % 250 + 1) + "'\n";
    text += "[[host]]\nname = 'n" + to_string(id) + "'\nid = " + to_string(id) + "\n";
    text += "domain = 'd" + to_string((id - 1) / hosts_each + 1) + "'\n";
    text.append("mgmt = '10.0.").append(address).append("storage = '10.1.").append(address);
  }
  return parse_config(text, "test").value();
}

GhostSite::GhostSite(const Config& config, Geometry geometry, DomainId first, std::size_t guests,
                     Write write)
    : geometry_(std::move(geometry)), write_(std::move(write)) {
  const auto all = static_cast<std::size_t>(std::ranges::count_if(
      config.hosts, [&](const HostConfig& host) { return host.domain >= first; }));
  std::size_t made = 0;
  for (const auto& domain : config.domains) {
    if (domain.id < first) continue;
    const auto hosts = config.members(domain.id);
    std::vector<HostTable> tables(hosts.size());
    for (std::size_t i = 0; i < hosts.size(); ++i)
      while (made < guests * (ghosts_.size() + i + 1) / all)
        tables[i].guests.push_back(ghost_guest(made++, *hosts[i]));
    const int number = domain.id.value - first.value;
    const bool well = number > static_cast<int>(Fault::all_silent);
    add_domain(domain, hosts, well ? Fault::none : static_cast<Fault>(number), std::move(tables));
  }
}

void GhostSite::add_domain(const DomainConfig& domain, const std::vector<const HostConfig*>& hosts,
                           Fault fault, std::vector<HostTable> tables) {
  const auto& decider = *hosts.front();
  Ballot ballot;
  ballot.decided = kGhostLock;
  ballot.value.owner = {decider.id, boot_of(decider), {}};
  ballot.released = fault == Fault::no_decider;
  for (const auto* host : hosts) ballot.value.directory.push_back({host->id});
  Decision decision;
  decision.version = kGhostLock;
  decision.domain = domain.id;
  decision.level = wire::spoken_levels().newest;
  strike(fault, hosts, decision, tables);
  write(decider, wire::ballot_cell(geometry_, domain.id, decider.id),
        wire::encode_ballot(ballot).value());
  write(decider, wire::decision_cell(decider.id),
        wire::encode_decision(decision, wire::extent_payload(geometry_.decision_blocks)).value());
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto struck = [&](Fault kind) { return fault == kind && i == 1; };
    const auto table =
        packer_.encode(tables[i], wire::extent_payload(geometry_.table_blocks), decision.level);
    WARDOM_CHECK(table.has_value());
    write(*hosts[i], wire::table_cell(hosts[i]->id),
          struck(Fault::damaged_table) ? wire::Bytes(100, 0xff) : table.value());
    Ghost ghost{
        hosts[i], ghost_slot(*hosts[i], hosts.size(), geometry_),
        !struck(Fault::dead_host) && !struck(Fault::silent_host) && fault != Fault::all_silent};
    if (struck(Fault::daemon_down)) ghost.slot.daemon_progress = 0;
    if (fault == Fault::ill_host) ghost.slot.sees_mgmt.reset(2);
    write_slot(ghost);
    ghosts_.push_back(std::move(ghost));
  }
}

void GhostSite::beat() {
  for (auto& ghost : ghosts_) {
    if (ghost.slot.daemon_progress != 0) ++ghost.slot.daemon_progress;
    if (ghost.beats) write_slot(ghost);
  }
}

void GhostSite::write_slot(const Ghost& ghost) {
  write(*ghost.config, wire::slot_cell(ghost.config->id), wire::encode_slot(ghost.slot));
}

void GhostSite::write(const HostConfig& host, const Cell& cell, const wire::Bytes& payload) {
  auto& sequence = sequences_[cell];
  sequence = sequence.next();
  write_({geometry_.volume_uuid, cell, sequence.value % 2 == 1 ? wire::kTwinA : wire::kTwinB,
          host.id, boot_of(host), sequence, static_cast<std::uint32_t>(payload.size()),
          wire::spoken_levels().newest, wire::spoken_levels(), host.domain},
         payload);
}

}  // namespace wardom::ghosts
