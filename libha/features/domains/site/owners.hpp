// Which other domain protects a guest, by what a reader has. Pure.
#pragma once

#include <optional>

#include "libha/features/domains/site/reader.hpp"

namespace wardom::site {

struct ForeignOwner {
  const DomainConfig* domain{nullptr};
  const HostConfig* host{nullptr};  // that has it, or had it last; nullptr: none of them yet
};

// nullopt: none but `own` does. Error: a cell that could say so cannot be read.
Result<std::optional<ForeignOwner>> foreign_owner(const Reader& reader, DomainId own,
                                                  GuestId guest);

}  // namespace wardom::site
