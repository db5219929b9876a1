#include "agents/wardomd/journal.hpp"

namespace wardom::daemon {

void Journal::write(const core::Note& note, const Names& names) {
  std::string text = note.source + ": ";
  if (note.host != kNoHost) text += names.host_text(note.host) + ": ";
  text += names.in_text(note.text);
  if (!note.guest.is_zero()) text += " guest=" + to_uuid(note.guest);
  if (!note.recovery.is_zero()) text += " recovery=" + to_hex(note.recovery).substr(0, 12);
  if (note.step != core::Step::none) text += std::string(" step=") + to_text(note.step);
  write(note.severity, text);
}

}  // namespace wardom::daemon
