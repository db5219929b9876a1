#include "agents/keeper/change_watch.hpp"

namespace wardom::keeper {

void ChangeWatch::tick(bool records, Instant now) {
  constexpr Duration kInterval = std::chrono::milliseconds{250};
  const bool at_rest = records && changed().empty();
  if (reading_ || (records == records_ && (at_rest || now < next_reading_))) return;
  records = records && changed_.has_value();
  reading_ = lane_.submit([this, records] {
    const auto changed = records ? files_.await_recording() : files_.compare();
    completions_.post([this, changed] {
      changed_ = changed;
      reading_ = false;
    });
  });
  if (!reading_) return;
  records_ = records;
  next_reading_ = now + kInterval;
}

}  // namespace wardom::keeper
