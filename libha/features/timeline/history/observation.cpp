#include "libha/features/timeline/history/observation.hpp"

#include <chrono>
#include <utility>

namespace wardom::history {
namespace {

struct Spelling {
  const char* name;
  const char* source;
};

Spelling spelling_of(Observation observation) {
  switch (observation) {
    case Observation::storage_lost:
      return {"storage-lost", "disk"};
    case Observation::storage_back:
      return {"storage-back", "disk"};
    case Observation::no_volume:
      return {"no-volume", "keeper"};
    case Observation::kill:
      return {"kill", "keeper"};
    case Observation::reset:
      return {"reset", "keeper"};
    case Observation::last_io:
      return {"last-io", "libvirt"};
    case Observation::daemon_stall:
      return {"daemon-stall", "wardomd"};
    case Observation::last_alive:
      return {"last-alive", "wardomd"};
    case Observation::booted:
      return {"booted", "wardomd"};
    case Observation::health:
      return {"health", "health"};
    case Observation::health_action:
      return {"health-action", "health"};
    case Observation::migrated:
      return {"migrated", "target"};
    case Observation::screenshot:
      return {"screenshot", "libvirt"};
    case Observation::guest_down:
      return {"guest-down", "libvirt"};
    case Observation::guest_seen:
      return {"guest-seen", "libvirt"};
    case Observation::last_write:
      return {"last-write", "disk"};
    case Observation::last_heard:
      return {"last-heard", "beats"};
    case Observation::heard_again:
      return {"heard-again", "judge"};
    case Observation::unprotected:
      return {"unprotected", "unprotected"};
    case Observation::unwatched:
      return {"unwatched", "judge"};
  }
  return {"?", "?"};
}

}  // namespace

const char* to_text(Observation observation) { return spelling_of(observation).name; }

void record(runtime::Loop& loop, Observation observation, const Subject& subject, WallTime at,
            std::string text) {
  const auto [name, source] = spelling_of(observation);
  loop.record({loop.member().evidence().self(), subject.recovery, at, subject.host, subject.guest,
               source, core::StepName(name), std::move(text)});
}

void record_lasting(runtime::Loop& loop, const core::Note& note, WallTime at) {
  if (note.event == core::Event::migration_done)
    return record(loop, Observation::migrated, {note.host, note.guest}, at, note.text);
  const bool acts = note.event == core::Event::health_action;
  if (acts || note.event == core::Event::host_ill || note.event == core::Event::host_healthy)
    record(loop, acts ? Observation::health_action : Observation::health, {note.host}, at,
           note.text);
}

WallTime wall_time(Instant at, core::Now now) {
  return {now.wall.ms - std::chrono::ceil<std::chrono::milliseconds>(now.at - at).count()};
}

}  // namespace wardom::history
