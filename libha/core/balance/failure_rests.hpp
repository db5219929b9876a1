// The guests whose last migration for balance has failed: each rests twice as long as the time
// before. Every host follows the recorded moves on its own clock. One thread, pure.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "libha/core/model/balance_records.hpp"

namespace wardom::core {

class FailureRests {
 public:
  explicit FailureRests(const BalancePolicy& policy);

  void follow(const std::vector<RecordedMove>& moves, Instant now);
  bool rests(GuestId guest, Instant now) const;

 private:
  struct Rest {
    std::uint64_t round{0};  // of the failure
    Duration length{};
    Instant until{};
  };

  Duration usual_;
  std::map<GuestId, Rest> rests_;
};

}  // namespace wardom::core
