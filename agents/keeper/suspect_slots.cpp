#include "agents/keeper/suspect_slots.hpp"

#include <sstream>

#include "agents/keeper/log.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::keeper {

void SuspectSlots::load() {
  std::istringstream in(proc::read_file(path_).value_or(""));
  std::int64_t since = 0;
  if (!(in >> since)) return;
  since_ = Instant{Duration{since}};
  std::uint32_t slot = 0;
  for (Sequence sequence; in >> slot >> sequence.value;) first_read_.try_emplace(slot, sequence);
}

void SuspectSlots::begin(Instant now) {
  since_ = now;
  first_read_.clear();
  store();
}

bool SuspectSlots::suspect(std::uint32_t slot, Sequence sequence) {
  if (!since_) return false;
  const auto [first, added] = first_read_.try_emplace(slot, sequence);
  if (added) store();
  return sequence <= first->second;
}

void SuspectSlots::store() const {
  std::ostringstream text;
  text << since_.value_or(Instant{}).since_boot.count() << '\n';
  for (const auto& [slot, sequence] : first_read_) text << slot << ' ' << sequence.value << '\n';
  if (const auto kept = proc::replace_file(path_, text.str()); !kept)
    log(Severity::warning,
        kept.error().message + ": a restarted keeper will not know of the rollback");
}

}  // namespace wardom::keeper
