// Storage fencing: a store bars a host from its data. That says nothing of whether the host runs
// (docs/internals/decisions/0075). Plain data, from format level 3 on.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom {

inline constexpr std::size_t kMaxStores = 8;           // of one host
inline constexpr std::size_t kMaxStoreKeys = 32;       // of one host in one store
inline constexpr std::size_t kMaxStoreWordBytes = 64;  // of a store's name, and of a key
inline constexpr std::size_t kMaxObstacleBytes = 250;

// How one store knows a host.
struct StoreKeys {
  std::string store;              // "KIND:ID", such as "ceph:FSID"
  std::vector<std::string> keys;  // sorted; for Ceph, IP addresses
  bool holds_volume{false};       // the state volume is on it
  friend bool operator==(const StoreKeys&, const StoreKeys&) = default;
};

// What a host publishes beforehand. Within one incarnation, stores and keys are only added.
struct StoreAccess {
  std::vector<StoreKeys> stores{};  // the one that holds the volume first; empty: no fencing
  std::string obstacle{};           // why it can neither fence nor be fenced now, for people
  friend bool operator==(const StoreAccess&, const StoreAccess&) = default;
};

// In the order in which they follow one another. `fenced` may be left out.
enum class FenceStage : std::uint8_t {
  intended = 0,  // stores may bar the host; nothing rests on that
  fenced = 1,    // no write of that boot lands on these stores, until it is proved to be over
  lifting = 2,   // stores may still bar the host
  lifted = 3,    // they do not, and no command about this fence is under way
};

constexpr const char* to_text(FenceStage stage) {
  constexpr std::array kWords{"intended", "fenced", "lifting", "lifted"};
  return kWords.at(static_cast<std::size_t>(stage));
}

// Of the records about one host, the one with the highest number and stage holds.
struct StorageFence {
  HostId host;
  std::uint64_t number{0};
  FenceStage stage{FenceStage::intended};
  Incarnation boot;
  LockVersion version;  // the highest one when its writer began with it
  RecoveryId recovery;
  std::vector<StoreKeys> stores;

  bool may_bar() const { return stage <= FenceStage::fenced; }
  bool follows(const StorageFence& other) const {
    return number != other.number ? number > other.number : stage > other.stage;
  }
  bool has_store(const std::string& store) const {
    return std::ranges::contains(stores, store, &StoreKeys::store);
  }
  friend bool operator==(const StorageFence&, const StorageFence&) = default;
};

// A fenced host cannot use the state volume, so beats tell it, and it answers by beats. All zero:
// nothing is said.
struct FenceWord {
  std::uint64_t token{0};  // drawn after the sender had read the slot of the fenced boot
  std::uint64_t boot{0};   // a digest of that boot's id
  GuestId guest;           // one of its guests that may run elsewhere, each in turn
  friend bool operator==(const FenceWord&, const FenceWord&) = default;
};
struct FenceReply {
  std::uint64_t token{0};
  std::uint64_t boot{0};     // the same digest of the sender's boot
  std::uint64_t machine{0};  // one of its machine id and DMI UUID
  friend bool operator==(const FenceReply&, const FenceReply&) = default;
};

namespace core {

// `fence` and `verify` answer `fenced` only after the barrier: every server of the state volume
// knows of the fence, and the asker can still read it.
enum class StoreAction : std::uint8_t { fence, verify, lift };
enum class StoreState : std::uint8_t {
  unknown,  // a command may take effect later
  fenced,   // every key is barred
  open,     // verify: some key is not; lift: none is
};

struct StoreOrder {
  Ticket ticket;
  HostId host;
  StoreAction action{StoreAction::verify};
  std::vector<StoreKeys> stores;  // in this order
};
struct StoreAnswer {
  Ticket ticket;
  StoreState state{StoreState::unknown};
  std::string error{};
};

}  // namespace core
}  // namespace wardom
