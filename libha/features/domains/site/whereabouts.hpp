// Where another domain has a guest now, for people. Blocks for as long as its source does.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libha/features/domains/site/reader.hpp"

namespace wardom::site {

struct Whereabouts {
  enum class Holder : std::uint8_t { none, lives, silent, dead };

  const DomainConfig* domain{nullptr};
  const HostConfig* host{nullptr};  // that has it, or had it last; nullptr: none of that domain yet
  Holder holder{Holder::none};
  GuestEntry entry{};
};

// Of each protected guest with that name or UUID. `pause` waits for some time, and returns false
// once a slot that still stands counts as silent.
Result<std::vector<Whereabouts>> find_whereabouts(Reader& reader, CellSource& source, DomainId own,
                                                  const std::string& guest,
                                                  const std::function<bool()>& pause);

}  // namespace wardom::site
