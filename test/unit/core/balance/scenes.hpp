// Scenes for the planner, and what a domain would make of its plans.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/balance/planner.hpp"
#include "libha/core/placement/placement.hpp"

namespace wardom::core {

inline HostId nth_host(std::size_t number) { return HostId{static_cast<std::uint16_t>(number)}; }

// Hosts are numbered from 1, and guests are named g0, g1 and so on. All have rested.
struct Staged {
  BalanceScene scene;

  Staged() {
    scene.placement.reserve_mib = 0;
    // So that references to them stay valid.
    scene.hosts.reserve(128);
    scene.guests.reserve(64);
  }

  void hosts(std::size_t count, std::uint32_t cpus, std::uint64_t mib = 65536) {
    for (std::size_t i = 0; i < count; ++i)
      scene.hosts.push_back(
          {.candidate = {.host = nth_host(scene.hosts.size() + 1), .load = {0, cpus, mib, mib}},
           .known = true,
           .pace = {1'000'000'000, std::chrono::seconds{2}}});
  }
  SceneHost& host(std::size_t number) { return scene.hosts.at(number - 1); }

  // `mib`: with QEMU's share.
  SceneGuest& guest(std::size_t on, std::uint32_t cpu, std::uint64_t mib = 1024) {
    const auto number = scene.guests.size();
    GuestId id;
    id.bytes = {static_cast<std::uint8_t>(number >> 8U), static_cast<std::uint8_t>(number), 1};
    scene.guests.push_back({.seeker = {.guest = id,
                                       .name = "g" + std::to_string(number),
                                       .memory_kib = (mib - need_mib(0)) * 1024,
                                       .vcpus = cpu / 1000 + 1},
                            .host = nth_host(on),
                            .demand = Demand{.cpu = cpu},
                            .here_for = std::chrono::hours{24}});
    return scene.guests.back();
  }
  void guests(std::size_t count, std::size_t on, std::uint32_t cpu, std::uint64_t mib = 1024) {
    for (std::size_t i = 0; i < count; ++i) guest(on, cpu, mib);
  }
  SceneGuest& guest_of(const BalanceMove& move) {
    return scene.guests.at(move.guest.bytes[0] * std::size_t{256} + move.guest.bytes[1]);
  }

  // With each guest counted on its host. Guests have touched all their memory.
  BalanceScene counted() const {
    auto all = scene;
    for (const auto& one : all.guests) {
      auto& on = all.hosts.at(one.host.value - 1U).candidate;
      const auto mib = need_mib(one.seeker.memory_kib);
      on.held_mib += mib;
      on.load.memory_free_mib -= std::min(on.load.memory_free_mib, mib);
      on.apart.insert(on.apart.end(), one.seeker.rules.apart.begin(), one.seeker.rules.apart.end());
      ++on.guests;
    }
    return all;
  }
  BalancePlan plan() const { return plan_balance(counted()); }

  // And lets the guest rest.
  void carry_out(const BalanceMove& move) {
    guest_of(move).host = move.to;
    guest_of(move).here_for = scene.policy.rest;
  }

  // Plans and carries out rounds until one has no migration. Returns all migrations.
  std::vector<BalanceMove> settle() {
    std::vector<BalanceMove> made;
    for (auto moves = plan().moves; !moves.empty() && made.size() < 1000; moves = plan().moves)
      for (const auto& move : moves) {
        carry_out(move);
        made.push_back(move);
      }
    return made;
  }

  // How many guests each host has, the most first.
  std::vector<unsigned> counts() const {
    std::vector<unsigned> all(scene.hosts.size());
    for (const auto& one : scene.guests) ++all.at(one.host.value - 1U);
    std::sort(all.rbegin(), all.rend());
    return all;
  }
};

}  // namespace wardom::core
