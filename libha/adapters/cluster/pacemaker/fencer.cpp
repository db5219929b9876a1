#include "libha/adapters/cluster/pacemaker/fencer.hpp"

#include "libha/adapters/cluster/pacemaker/stonith_api.hpp"
#include "libha/base/proc/within.hpp"

namespace wardom::pacemaker {
namespace {

std::string text_of(const char* text) { return text == nullptr ? "" : text; }

Fencing fencing_of(const stonith_history_t& entry) {
  using std::chrono::milliseconds;
  Fencing fencing{.target = text_of(entry.target),
                  .action = text_of(entry.action),
                  .executioner = text_of(entry.delegate),
                  .client = text_of(entry.client),
                  .origin = text_of(entry.origin),
                  .exit_reason = text_of(entry.exit_reason)};
  if (entry.state != st_done && entry.state != st_failed) return fencing;
  fencing.state = entry.state == st_done ? Fencing::State::done : Fencing::State::failed;
  const auto completed =
      std::chrono::seconds{entry.completed} + std::chrono::nanoseconds{entry.completed_nsec};
  fencing.completed_ms = std::chrono::floor<milliseconds>(completed).count();
  return fencing;
}

std::vector<Fencing> ask_fencer(std::chrono::milliseconds timeout) {
  std::vector<Fencing> fencings;
  stonith_t* api = stonith_api_new();
  if (api == nullptr) return fencings;
  int descriptor = -1;  // asking for it keeps the library from using GLib's main loop
  if (api->cmds->connect(api, "wardomctl", &descriptor) == 0) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout).count();
    stonith_history_t* history = nullptr;
    api->cmds->history(api, st_opt_sync_call, nullptr, &history, static_cast<int>(seconds));
    for (const auto* entry = history; entry != nullptr; entry = entry->next)
      fencings.push_back(fencing_of(*entry));
    stonith_history_free(history);
    api->cmds->disconnect(api);
  }
  stonith_api_delete(api);
  return fencings;
}

}  // namespace

std::vector<Fencing> fencing_history(std::chrono::milliseconds timeout) {
  // The client blocks for as long as the daemon does.
  auto answer = proc::within(timeout, [timeout] { return ask_fencer(timeout); });
  return answer.value_or(decltype(answer)::value_type{});
}

}  // namespace wardom::pacemaker
