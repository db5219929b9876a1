// The definitions that this host's libvirt has reported, and how each relates to its guest's
// record. A holder's copy is the newest, unless an older file was put in its place.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "libha/core/model/inputs.hpp"
#include "libha/core/model/revision.hpp"

namespace wardom::core {

enum class Lineage : std::uint8_t {
  same,    // or there is no copy
  edited,  // it was made from the record
  stale,   // it was made from something older
};

class DefinitionCopies {
 public:
  // `claim`: an open one of this host, whose start defines the guest. true: the content is new.
  bool on_report(const GuestDefinition& definition, const GuestEntry* claim);
  void on_libvirt_disconnected();
  void forget(GuestId guest) { copies_.erase(guest); }

  // Of a guest that has a copy.
  const GuestDefinition& at(GuestId guest) const { return copies_.at(guest).definition; }
  // `last_host`: no other host has had the guest since this one.
  Lineage lineage(const GuestEntry& record, bool last_host) const;
  // The copy has changed while libvirtd was away, so not by a command, and is older than the
  // record.
  bool was_restored(const GuestEntry& record) const;

 private:
  struct Copy {
    GuestDefinition definition;
    Revision revision;
    std::optional<Revision> before;  // what it was seen to replace
    bool by_start{false};            // it is the record, in this libvirt's spelling
    bool unwatched{false};           // libvirtd has been away since its last report
    bool changed_unwatched{false};
  };
  std::map<GuestId, Copy> copies_;
};

}  // namespace wardom::core
