#include "libha/admin/rules/apply.hpp"

#include <algorithm>
#include <atomic>
#include <boost/json.hpp>
#include <chrono>
#include <concepts>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "libha/api/guest_commands.hpp"
#include "libha/api/policy/guest_settings.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::rules {
namespace {

namespace json = boost::json;
using Clock = std::chrono::steady_clock;

using Requests = std::vector<std::pair<const GuestChange*, json::object>>;

constexpr std::size_t kRequestsAtOnce = 16;
constexpr std::chrono::milliseconds kPollInterval{100};
// A change that its host has stored shows on the others within this time.
constexpr std::chrono::seconds kVisibleWithin{10};

Outcome outcome_of(const control::Answer& answer) {
  if (answer.exit_code == kDone) return {};
  return {answer.not_yet ? kFailed : answer.exit_code, {answer.error}};
}

// If it `stops`, none is begun after one has failed. `accepted` is told of each success.
Outcome send_all(const Ask& ask, const Requests& requests, const Progress& progress, bool stops,
                 const std::function<void(const GuestChange&)>& accepted) {
  Outcome outcome;
  std::mutex mutex;
  std::size_t next = 0;
  std::size_t done = 0;
  const auto work = [&] {
    std::unique_lock lock(mutex);
    while (next < requests.size() && !(stops && outcome.code != kDone)) {
      const auto& [guest, request] = requests[next++];
      lock.unlock();
      const auto answer = ask(request);
      lock.lock();
      if (progress) progress(++done, requests.size());
      if (answer.exit_code == kDone) {
        accepted(*guest);
        continue;
      }
      outcome.code = outcome_of(answer).code;
      outcome.errors.push_back("guest " + input::printable(guest->name) + ": " + answer.error);
    }
  };
  std::vector<std::jthread> workers(std::min(kRequestsAtOnce, requests.size()));
  for (auto& worker : workers) worker = std::jthread(work);
  workers.clear();
  return outcome;
}

template <class Command>
json::object request_for(const GuestChange& guest, const json::object& settings = {}) {
  typename Command::Request request;
  request.guest = guest.uuid;
  request.one_of_several = true;
  if constexpr (std::derived_from<typename Command::Request, api::GuestCheckRequest>) {
    request.waive = guest.waive;
    request.one_of_all = true;
  }
  return mapping::overlaid(api::request_of<Command>(request, ctl::who()), settings);
}

std::vector<control::Answer> ask_all(const Ask& ask, const std::vector<json::object>& requests) {
  std::vector<control::Answer> answers(requests.size());
  std::atomic<std::size_t> next{0};
  std::vector<std::jthread> workers(std::min(kRequestsAtOnce, requests.size()));
  for (auto& worker : workers)
    worker = std::jthread([&] {
      for (auto at = next++; at < requests.size(); at = next++) answers[at] = ask(requests[at]);
    });
  workers.clear();
  return answers;
}

Outcome check_protections(const Ask& ask, std::vector<GuestChange>& changes) {
  std::vector<GuestChange*> guests;
  std::vector<json::object> requests;
  for (auto& guest : changes) {
    if (!guest.protects || !guest.is_defined) continue;
    guests.push_back(&guest);
    requests.push_back(request_for<api::CheckGuest>(guest));
  }
  const auto answers = ask_all(ask, requests);
  Outcome outcome;
  for (std::size_t at = 0; at < guests.size(); ++at) {
    auto& guest = *guests[at];
    const auto answer = control::with_reply<api::CheckGuest>(answers[at]);
    const auto report = answer.reply.value_or(api::GuestReport{});
    guest.needs = report.needs;
    guest.network_disks = report.network_disks;
    const auto about = "guest " + input::printable(guest.name) + " cannot be protected: ";
    if (answer.exit_code != kDone)
      outcome.errors.push_back(about + answer.error +
                               "; protect it with `wardomctl guest protect` first");
    for (const auto& refusal : report.refusals)
      outcome.errors.push_back(about + input::printable(refusal.id) + ": " +
                               input::printable(refusal.why) + "; see `wardomctl guest check " +
                               shell_word(guest.name) + "`");
  }
  if (!outcome.errors.empty()) outcome.code = kRefused;
  return outcome;
}

// wardomd checks groups and `after` against the other guests as they are at that moment. What both
// sides have in common is valid beside any mix of the two.
json::object common_ground(json::object rules, json::object other) {
  using Part = core::GuestChange;
  using api::setting_key;
  for (const char* key : {setting_key(Part::kApart), setting_key(Part::kAfter)}) {
    json::array common;
    if (rules[key].is_array() && other[key].is_array())
      for (const auto& name : rules[key].get_array())
        if (std::ranges::contains(other[key].get_array(), name)) common.push_back(name);
    rules[key] = std::move(common);
  }
  for (const char* key : {setting_key(Part::kTogether), setting_key(Part::kApartBy)})
    if (rules.contains(key) && rules[key] != other[key]) rules[key] = "none";
  if (const char* soft = setting_key(Part::kApartSoft); other[soft] == true) rules[soft] = true;
  return rules;
}

json::object rules_before(const GuestChange& guest) { return guest.before; }
json::object rules_after(const GuestChange& guest) { return guest.after; }
json::object rules_between(const GuestChange& guest) {
  return guest.protects ? common_ground(guest.after, guest.before)
                        : common_ground(guest.before, guest.after);
}

class Applier {
 public:
  Applier(const Ask& ask, const std::vector<GuestChange>& changes, const Progress& progress)
      : ask_(ask), changes_(changes), progress_(progress) {}

  Outcome forward() {
    Guests all;
    Requests protections;
    for (const auto& guest : changes_) {
      all.push_back(&guest);
      if (guest.protects)
        protections.emplace_back(
            &guest,
            request_for<api::ProtectGuest>(guest, difference(guest.before, rules_between(guest))));
    }
    auto outcome = send(protections, rules_between, true);
    if (outcome.code == kDone) outcome = reach(all, rules_between, true);
    return outcome.code == kDone ? reach(all, rules_after, true) : outcome;
  }

  Outcome backward() {
    // What is put back goes by this host's view, which has to show all that was accepted.
    Guests accepted;
    for (const auto& [guest, rules] : accepted_) accepted.push_back(guest);
    auto outcome =
        await(accepted, [&](const GuestChange& guest) { return accepted_.at(&guest)(guest); });
    Guests known;
    Requests requests;
    // A protection whose answer was lost, or came too late, may have landed all the same.
    std::set<std::string> protected_now;
    if (const auto listed = ask_for<api::ListGuests>(ask_); listed.reply)
      for (const auto& guest : *listed.reply) protected_now.insert(to_uuid(guest.uuid));
    for (const auto& guest : changes_)
      if (!guest.protects)
        known.push_back(&guest);
      else if (accepted_.contains(&guest) || protected_now.contains(guest.uuid))
        requests.emplace_back(&guest, request_for<api::UnprotectGuest>(guest));
    // Directly at first, so that a guest that was never touched gets no request.
    auto restored = reach(known, rules_before, false);
    if (restored.code != kDone) restored = reach(known, rules_between, false);
    if (restored.code == kDone) restored = reach(known, rules_before, false);
    for (const auto& more : {restored, send(requests, rules_before, false)}) {
      if (more.code != kDone) outcome.code = more.code;
      outcome.errors.insert(outcome.errors.end(), more.errors.begin(), more.errors.end());
    }
    return outcome;
  }

 private:
  using Guests = std::vector<const GuestChange*>;
  using Target = std::function<json::object(const GuestChange&)>;

  Outcome send(const Requests& requests, const Target& target, bool stops) {
    return send_all(ask_, requests, progress_, stops,
                    [&](const GuestChange& guest) { accepted_[&guest] = target; });
  }

  // The requests that are still needed. Error: some guest is not protected, or wardomd cannot say.
  Result<Requests> missing(const Guests& guests, const Target& target) const {
    api::RulesPlanRequest request;
    for (const auto* guest : guests)
      request.guests.push_back({.uuid = guest->uuid, .rules = target(*guest)});
    const auto answer = ask_for<api::PlanRules>(ask_, request);
    if (answer.exit_code != kDone) return failure(answer.error);
    if (!answer.reply->faults.empty()) return failure(answer.reply->faults.front().what);
    if (!answer.reply->guests) return failure("wardomd's plan has no guests");
    Requests requests;
    const auto& planned = *answer.reply->guests;
    for (std::size_t at = 0; at < std::min(planned.size(), guests.size()); ++at)
      if (const auto keys = difference(planned[at].before, planned[at].after); !keys.empty())
        requests.emplace_back(guests[at], request_for<api::SetGuest>(*guests[at], keys));
    return requests;
  }

  // Until this host sees the guests with these rules.
  Outcome await(const Guests& guests, const Target& target) const {
    for (const auto until = Clock::now() + kVisibleWithin;;
         std::this_thread::sleep_for(kPollInterval)) {
      const auto requests = missing(guests, target);
      if (requests && requests.value().empty()) return {};
      if (Clock::now() < until) continue;
      if (!requests) return {kFailed, {requests.error().message}};
      return {kFailed,
              {"guest " + input::printable(requests.value().front().first->name) +
               " does not show its new rules; is somebody else changing them?"}};
    }
  }

  Outcome reach(const Guests& guests, const Target& target, bool stops) {
    auto requests = missing(guests, target);
    // A guest that has just been protected may not show yet.
    for (const auto until = Clock::now() + kVisibleWithin; !requests && Clock::now() < until;) {
      std::this_thread::sleep_for(kPollInterval);
      requests = missing(guests, target);
    }
    if (!requests) return {kFailed, {requests.error().message}};
    if (requests.value().empty()) return {};
    const auto outcome = send(requests.value(), target, stops);
    return outcome.code == kDone ? await(guests, target) : outcome;
  }

  const Ask& ask_;
  const std::vector<GuestChange>& changes_;
  const Progress& progress_;
  std::map<const GuestChange*, Target> accepted_;  // the rules that each has been given last
};

}  // namespace

Ask asking(const std::string& socket) {
  return [socket](const json::object& request) {
    constexpr std::chrono::minutes kLongestPacing{5};
    const auto began = Clock::now();
    for (;;) {
      auto answer = control::ask(socket, request, ctl::kProtectPatience);
      const auto waited = Clock::now() - began;
      if (!(answer.retry_after && waited < kLongestPacing) &&
          !(answer.not_yet && waited < kVisibleWithin))
        return answer;
      std::this_thread::sleep_for(kPollInterval);
    }
  };
}

json::object difference(const json::object& present, const json::object& wanted) {
  json::object keys;
  for (const auto& [key, value] : wanted)
    if (const auto* now = present.if_contains(key); now == nullptr || *now != value)
      keys[key] = value;
  return keys;
}

Plan plan_rules(const Ask& ask, const std::vector<ListedGuest>& guests, const std::string& file) {
  api::RulesPlanRequest request;
  for (const auto& guest : guests) request.guests.push_back({guest.name, guest.uuid, guest.rules});
  auto answer = ask_for<api::PlanRules>(ask, request);
  // Only now are all hosts asked for their guests.
  if (answer.reply && !answer.reply->faults.empty()) {
    const auto others = ask_for<api::ListUnprotected>(ask);
    if (others.exit_code != kDone) return {outcome_of(others)};
    request.unprotected = others.reply->guests;
    for (const auto& guest : guests)
      if (const auto bits = parse_bits(guest.uuid); bits && !guest.is_defined)
        request.unprotected.push_back({GuestId{*bits}, guest.name});
    answer = ask_for<api::PlanRules>(ask, request);
  }
  if (!answer.reply) return {outcome_of(answer)};
  Plan plan;
  for (const auto& fault : answer.reply->faults) {
    const auto problem = problem_at(guests.at(fault.index), fault.key, fault.what);
    plan.outcome.code = kUsage;
    plan.outcome.errors.push_back(to_text(problem, file));
  }
  if (!answer.reply->guests) return plan;
  const auto& planned = *answer.reply->guests;
  for (std::size_t at = 0; at < std::min(planned.size(), guests.size()); ++at) {
    GuestChange change{planned[at].name,     planned[at].uuid,   !planned[at].protected_,
                       guests[at].waive,     planned[at].before, planned[at].after,
                       guests[at].is_defined};
    if (change.protects || change.before != change.after) plan.changes.push_back(std::move(change));
  }
  if (plan.outcome.code == kDone) plan.outcome = check_protections(ask, plan.changes);
  return plan;
}

Outcome apply_rules(const Ask& ask, const std::vector<GuestChange>& changes,
                    const Progress& progress) {
  Applier applier(ask, changes, progress);
  auto outcome = applier.forward();
  if (outcome.code == kDone) return outcome;
  const auto undone = applier.backward();
  if (undone.code == kDone) {
    outcome.errors.emplace_back("all guests are as they were before");
    return outcome;
  }
  for (const auto& error : undone.errors) outcome.errors.push_back("not put back: " + error);
  outcome.errors.emplace_back(
      "some guests may have their new rules; run this again to complete it");
  outcome.code = kFailed;
  return outcome;
}

}  // namespace wardom::rules
