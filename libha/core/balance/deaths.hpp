// Whether the guests of hosts that die would find room on the others, as a Layout stands. Fast
// enough to be asked for each migration, which place() is not. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "libha/core/balance/layout.hpp"

namespace wardom::core::balancing {

// Why a guest would stay down, the lesser first. One that no surviving host could take even when
// empty does not count: no migration helps it.
enum class Lack : std::uint8_t { none, apart, memory };

struct Outcome {
  Lack lack{Lack::none};
  Index guest{0};  // that would stay down
};

class Deaths {
 public:
  explicit Deaths(const Layout& layout);

  // The hosts that die together: each alone, and as many as are to be tolerated.
  const std::vector<std::vector<Index>>& cases() const { return cases_; }
  // By case.
  std::vector<Outcome> survey(Margin margin) const;
  Outcome outcome(std::size_t which, Margin margin) const;
  bool no_worse_than(const std::vector<Outcome>& before, Margin margin) const;

 private:
  std::vector<std::uint64_t> rooms(Margin margin) const;
  Outcome outcome(const std::vector<Index>& dead, std::vector<std::uint64_t> rooms) const;

  const Layout& layout_;
  std::vector<std::vector<Index>> cases_;
};

}  // namespace wardom::core::balancing
