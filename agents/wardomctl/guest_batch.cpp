#include "agents/wardomctl/guest_batch.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <future>
#include <iostream>
#include <map>
#include <thread>
#include <tuple>
#include <utility>

#include "libha/admin/rules/apply.hpp"
#include "libha/admin/rules/start_order.hpp"
#include "libha/api/guest_commands.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

constexpr std::chrono::milliseconds kAskAgainPause{300};
// A wait is mentioned once it has lasted so long.
constexpr std::chrono::seconds kQuietWait{2};
constexpr std::chrono::seconds kListWait{5};
// A user's changes are paced, and a batch waits so long for the turn of one guest.
constexpr std::chrono::minutes kLongestPacing{5};
// Well below the connections that wardomd takes.
constexpr std::size_t kStopsAtOnce = 16;

struct ChosenGuests {
  std::vector<ChosenGuest> guests;
  int exit_code{kDone};  // not 0: the list may be incomplete
};

// A cell that is read while it is written is in doubt for a moment.
template <class Command>
typename Command::Reply ask_for_list(const std::string& socket, std::chrono::milliseconds timeout,
                                     ChosenGuests& chosen) {
  const auto deadline = std::chrono::steady_clock::now() + kListWait;
  for (;; std::this_thread::sleep_for(kAskAgainPause)) {
    const auto answer = call<Command>(socket, {}, timeout);
    if (answer.reply) return *answer.reply;
    if (answer.not_yet && std::chrono::steady_clock::now() < deadline) continue;
    chosen.exit_code = fail(answer.exit_code, answer.error);
    return {};
  }
}

void add_protected_guests(const std::string& socket, AllGuests all, ChosenGuests& chosen) {
  const bool only_wardoms = all == AllGuests::wardoms || all == AllGuests::running;
  for (const auto& guest : ask_for_list<api::ListGuests>(socket, kAskPatience, chosen)) {
    if (only_wardoms && guest.manager == Manager::pacemaker) continue;
    if (all == AllGuests::taken_over && !guest.taken_from) continue;
    if (all == AllGuests::running && (guest.wanted != Wanted::running || guest.domain)) continue;
    chosen.guests.push_back({printable(guest.name), to_uuid(guest.uuid), guest.priority});
  }
}

void add_unprotected_guests(const std::string& socket, ChosenGuests& chosen) {
  const auto found = ask_for_list<api::ListUnprotected>(socket, kProtectPatience, chosen);
  for (const auto& guest : found.guests)
    chosen.guests.push_back({printable(guest.name), to_uuid(guest.uuid)});
  for (const auto& host : found.silent)
    chosen.exit_code = fail(kFailed, "left out are the unprotected guests of " + printable(host) +
                                         "; run the command there");
}

// Without --home the last name would be a host.
void refuse_last_if_unknown(const std::string& socket, ChosenGuests& chosen) {
  const auto last = chosen.guests.back().id;
  const auto all = ask_for_list<api::ListGuests>(socket, kAskPatience, chosen);
  if (chosen.exit_code == kDone && std::ranges::none_of(all, [&](const auto& guest) {
        return guest.name == last || to_uuid(guest.uuid) == last;
      }))
    chosen.exit_code =
        fail(kUsage, "--home takes no host, and no guest of this domain is called \"" +
                         printable(last) + "\"");
  if (chosen.exit_code != kDone) chosen.guests.clear();
}

ChosenGuests choose_guests(const std::string& socket, const GuestChoice& choice,
                           const GuestAction& action) {
  ChosenGuests chosen;
  for (const auto& name : choice.names)
    if (!std::ranges::contains(chosen.guests, name, &ChosenGuest::id))
      chosen.guests.push_back({name, name});
  if (action.all == AllGuests::taken_over && choice.names.size() > 1)
    refuse_last_if_unknown(socket, chosen);
  if (!choice.all) return chosen;
  if (action.all != AllGuests::unprotected) add_protected_guests(socket, action.all, chosen);
  if (chosen.exit_code == kDone &&
      (action.all == AllGuests::unprotected || action.all == AllGuests::every))
    add_unprotected_guests(socket, chosen);
  std::ranges::sort(chosen.guests, {}, [&](const ChosenGuest& guest) {
    return std::tuple(action.stops ? guest.priority : -guest.priority, guest.name, guest.id);
  });
  return chosen;
}

// A guest's priority becomes the number of its wave.
void put_in_order(const std::string& socket, const GuestAction& action,
                  std::vector<ChosenGuest>& guests) {
  for (std::size_t at = 0; at < guests.size(); ++at) guests[at].place = at;
  if (guests.size() < 2 || (!action.starts && !action.stops)) return;
  const auto exported = rules::ask_for<api::ExportRules>(rules::asking(socket)).reply;
  if (!exported) return;
  std::vector<rules::OrderedGuest> all;
  for (const auto& guest : guests) {
    const auto found = std::ranges::find_if(exported->guests, [&](const api::ExportedGuest& one) {
      return one.name == guest.id || one.uuid == guest.id;
    });
    all.push_back(found == exported->guests.end() ? rules::OrderedGuest{guest.id}
                                                  : rules::ordered_guest(*found));
    all.back().place = guest.place;
  }
  auto waves = rules::stop_waves(all);
  if (action.starts) std::ranges::reverse(waves);
  std::vector<ChosenGuest> ordered;
  for (const auto& wave : waves)
    for (const auto& one : wave) {
      auto guest = guests[one.place];
      if (guest.name == one.uuid) guest.name = printable(one.name);
      guest.priority = &wave - waves.data();
      for (const auto& earlier : ordered)
        if (action.starts && one.starts_after(all[earlier.place]))
          guest.after.push_back(all[earlier.place].uuid);
      ordered.push_back(std::move(guest));
    }
  guests = std::move(ordered);
}

// As in a recovery, it starts anyway after a while. `awaited`: since when each has been waited for.
void await_earlier_guests(const std::string& socket, const ChosenGuest& guest,
                          std::chrono::milliseconds timeout,
                          std::map<std::string, std::chrono::steady_clock::time_point>& awaited) {
  for (const auto& uuid : guest.after)
    for (bool mentioned = false;; std::this_thread::sleep_for(kAskAgainPause)) {
      const auto shown = call<api::ShowGuest>(socket, {uuid}, kAskPatience).reply;
      const auto now = std::chrono::steady_clock::now();
      const auto waited = now - awaited.try_emplace(uuid, now).first->second;
      if (waited >= timeout || (shown && (shown->up || shown->wanted != Wanted::running))) break;
      if (shown && waited >= kQuietWait && !std::exchange(mentioned, true))
        std::cerr << "wardomctl: " + guest.name + " waits until " + printable(shown->name) +
                         " is up\n";
    }
}

control::Answer ask_about(const std::string& socket, const ChosenGuest& guest,
                          const GuestAction& action, bool alone) {
  using std::chrono::steady_clock;
  const auto request = mapping::overlaid(action.request, api::GuestRequest{guest.id, !alone});
  const auto began = steady_clock::now();
  for (bool mentioned = false;;) {
    auto answer = action.send ? action.send(request) : ask(socket, request, action.timeout);
    const auto waited = steady_clock::now() - began;
    const bool paced = answer.retry_after && !alone && waited < kLongestPacing;
    if (!paced && (!answer.not_yet || waited >= action.waits)) return answer;
    if (waited >= kQuietWait && !std::exchange(mentioned, true))
      std::cerr << "wardomctl: waiting: " + answer.error + "\n";
    std::this_thread::sleep_for(kAskAgainPause);
  }
}

// Prints the answers as they come, and sums them up.
class BatchReport {
 public:
  BatchReport(bool as_json, const GuestAction& action, bool alone, int exit_code)
      : action_(action), as_json_(as_json), alone_(alone), exit_code_(exit_code) {}

  void add(const ChosenGuest& guest, const control::Answer& answer) {
    const bool answered = answer.exit_code == kDone;
    warn_of_admission(answer.result);
    const int code =
        answered && action_.exit_code ? action_.exit_code(answer.result) : answer.exit_code;
    if (code != kDone) exit_code_ = exit_code_ == kDone || exit_code_ == code ? code : kFailed;
    if (as_json_ && !alone_)
      list_.emplace(guest.place,
                    mapping::write(BatchEntry<json::value>{
                        guest.name, code == kDone, code, std::variant<json::value>(answer.result),
                        answered ? std::nullopt : std::optional(answer.error)}));
    else if (!answered)
      fail(code, alone_ ? answer.error : "guest " + guest.name + ": " + answer.error);
    else if (!as_json_)
      std::cout << action_.print(guest.name, answer.result, paint_) << std::flush;
    // A migration that has failed has a result too.
    if (as_json_ && alone_ && (answered || !answer.result.is_null()))
      std::cout << answer.result << "\n";
  }

  [[nodiscard]] int finish() const {
    json::array list;
    for (const auto& [place, entry] : list_) list.push_back(entry);
    if (as_json_ && !alone_) std::cout << list << "\n";
    return exit_code_;
  }

 private:
  const GuestAction& action_;
  bool as_json_;
  bool alone_;
  int exit_code_;
  Paint paint_{stdout_takes_colours()};
  std::multimap<std::size_t, json::value> list_;
};

int run_batch(const std::string& socket, const ChosenGuests& chosen, bool as_json, bool alone,
              const GuestAction& action) {
  BatchReport report(as_json, action, alone, chosen.exit_code);
  std::deque<std::pair<const ChosenGuest*, std::future<control::Answer>>> open;
  const auto await_oldest = [&] {
    report.add(*open.front().first, open.front().second.get());
    open.pop_front();
  };
  const std::size_t at_once = action.stops ? kStopsAtOnce : 1;
  std::map<std::string, std::chrono::steady_clock::time_point> awaited;
  for (const auto& guest : chosen.guests) {
    while (open.size() >= at_once ||
           (!open.empty() && open.front().first->priority != guest.priority))
      await_oldest();
    await_earlier_guests(socket, guest, action.waits, awaited);
    open.emplace_back(
        &guest, std::async(action.stops ? std::launch::async : std::launch::deferred, ask_about,
                           std::cref(socket), std::cref(guest), std::cref(action), alone));
  }
  while (!open.empty()) await_oldest();
  return report.finish();
}

}  // namespace

void warn_of_admission(const json::value& result) {
  if (const auto done = mapping::if_read(mapping::read<api::Done>(result)); done && done->admission)
    std::cerr << "wardomctl: warning: " +
                     printable(done->admission->why + "; " + done->admission->fix) + "\n";
}

CLI::Option* add_guest_names(CLI::App& command, GuestChoice& choice, const std::string& all_help) {
  command.add_flag("--all", choice.all, all_help);
  return command.add_option("GUEST", choice.names, "Guests, by their names in libvirt or by UUID");
}

int for_each_guest(const std::string& socket, const GuestChoice& choice,
                   const GuestAction& action) {
  if (choice.all == !choice.names.empty())
    return fail(kUsage,
                choice.all ? "name guests or give --all, not both" : "name a guest, or give --all");
  auto chosen = choose_guests(socket, choice, action);
  put_in_order(socket, action, chosen.guests);
  if (chosen.guests.empty() && chosen.exit_code == kDone && !choice.as_json)
    std::cout << (action.all == AllGuests::taken_over
                      ? "this domain has no guest that it took over from another; to bring its own "
                        "guests home, run the command on a host of its guardian\n"
                      : "--all finds no guest for this command\n");
  return run_batch(socket, chosen, choice.as_json, choice.names.size() == 1, action);
}

int for_each_of(const std::string& socket, const std::vector<ChosenGuest>& guests, bool as_json,
                const GuestAction& action) {
  return run_batch(socket, {guests}, as_json, false, action);
}

}  // namespace wardom::ctl
