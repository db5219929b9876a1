// When a rollback was noticed, and which slots have not moved since (decision 0040).
// Kept in a file, so that the next keeper of this boot does not believe those slots either.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::keeper {

class SuspectSlots {
 public:
  explicit SuspectSlots(std::string path) : path_(std::move(path)) {}

  // Takes over what the file says; nothing if there is none.
  void load();
  // A rollback is noticed: all slots are suspect.
  void begin(Instant now);
  const std::optional<Instant>& since() const { return since_; }
  // The slot was read with this sequence. True: it has not moved since the rollback.
  bool suspect(std::uint32_t slot, Sequence sequence);

 private:
  void store() const;

  std::string path_;
  std::optional<Instant> since_;
  std::map<std::uint32_t, Sequence> first_read_;
};

}  // namespace wardom::keeper
