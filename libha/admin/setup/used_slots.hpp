// What the state volume's records say of each host, and which wardom.toml they forbid. For setup
// and `config push`, where no wardomd tells. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/admin/setup/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::setup {

struct NewestRecord {
  HostId host;
  const GuestEntry* entry{nullptr};
};
// A migration that has not arrived, or has failed, leaves the guest with its source.
std::map<GuestId, NewestRecord> newest_records(const disk::Survey& records);

// At any time; it may have been admitted again since.
bool has_retirement(const disk::Survey& records, HostId host);

// machine: the id of the one that has read the records; zero: not known.
std::vector<UsedSlot> used_slots_in(const disk::Survey& records, const Bits128& machine);

// Why the host cannot lose its id, as "owns guest g1"; empty: it can.
std::string why_id_is_needed(const UsedSlot& slot);

// Needs no older file, so it also holds for one that was edited in place. Returns a refusal for
// each host of self's domain whose id `config` drops, or gives to another domain or to self,
// although it is still needed. slots: as self has read them.
std::vector<std::string> hosts_left_behind(const Config& config, const HostConfig& self,
                                           const std::vector<UsedSlot>& slots);

}  // namespace wardom::setup
