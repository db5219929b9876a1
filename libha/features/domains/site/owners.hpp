// Which other domain protects a guest, by what a reader has. Pure.
#pragma once

#include <optional>

#include "libha/features/domains/site/reader.hpp"

namespace wardom::site {

struct ForeignOwner {
  const DomainConfig* domain{nullptr};
  const HostConfig* host{nullptr};     // that has it, or had it last; nullptr: none of its members
  const GuestRecord* record{nullptr};  // nullptr: it is being taken over
};

// nullopt: none but `own` does. Error: a cell that could say so cannot be read.
Result<std::optional<ForeignOwner>> foreign_owner(const Reader& reader, DomainId own,
                                                  GuestId guest);
// A domain but `own` that protects another guest, into whose images `guest` would write.
// `both_ways`: or that writes into those of `guest`.
std::optional<ForeignOwner> foreign_user(const Reader& reader, DomainId own, GuestId guest,
                                         const ImageIds& images, bool both_ways);

}  // namespace wardom::site
