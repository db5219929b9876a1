#include "libha/core/member/telling.hpp"

#include <utility>

namespace wardom::core {
namespace {

Event suspected(Presence& told) {
  if (told == Presence::left) return Event::none;
  return std::exchange(told, Presence::gone) == Presence::unknown ? Event::none
                                                                  : Event::host_suspected;
}

Event there(Presence& told) {
  switch (std::exchange(told, Presence::there)) {
    case Presence::gone:
      return Event::host_recovered;
    case Presence::unwatched:
      return Event::daemon_back;
    case Presence::unknown:
    case Presence::there:
    case Presence::left:
      break;
  }
  return Event::none;
}

}  // namespace

bool is_silent(HostState state) {
  return state == HostState::isolated || state == HostState::split || state == HostState::suspect;
}

Event tell(Presence& told, HostState state, bool lasts) {
  switch (state) {
    case HostState::unknown:
      return Event::none;
    case HostState::alive:
    case HostState::mgmt_lost:
    case HostState::storage_lost:
    case HostState::storage_cut:
    case HostState::maintenance:
      return there(told);
    case HostState::isolated:
    case HostState::split:
    case HostState::suspect:
      return lasts && told != Presence::gone ? suspected(told) : Event::none;
    case HostState::dead:
      told = Presence::gone;
      return Event::none;
    case HostState::left:
      told = Presence::left;
      return Event::none;
    case HostState::daemon_down:
      break;
  }
  // While a host boots, its keeper is there before its wardomd.
  if (told == Presence::gone || (told == Presence::left && !lasts)) return Event::none;
  const auto before = std::exchange(told, Presence::unwatched);
  return before == Presence::there || before == Presence::left ? Event::daemon_lost : Event::none;
}

}  // namespace wardom::core
