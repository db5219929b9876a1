// A note about a host that concerns no guest and is no step of a recovery.
#pragma once

#include <string>
#include <utility>

#include "libha/core/model/inputs.hpp"

namespace wardom::core {

inline Note host_note(Severity severity, const char* source, HostId host, std::string text,
                      Event event = Event::none) {
  Note note;
  note.severity = severity;
  note.source = source;
  note.host = host;
  note.text = std::move(text);
  note.event = event;
  return note;
}

inline Note with_topic(NoteTopic topic, Note note) {
  note.topic = topic;
  return note;
}

}  // namespace wardom::core
