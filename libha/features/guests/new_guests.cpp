#include "libha/features/guests/new_guests.hpp"

#include <chrono>
#include <fstream>
#include <system_error>
#include <utility>

#include "libha/base/proc/replace_file.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/host_note.hpp"
#include "libha/core/model/local_guest.hpp"

namespace wardom::daemon {
namespace {

// An installer defines a guest only after it has started it, and a test guest may go at once.
constexpr Duration kNewGuestSettles = std::chrono::seconds{10};
constexpr Duration kNewGuestRetry = std::chrono::minutes{1};
constexpr std::size_t kMaxKnownGuests = 20'000;  // beyond that, those that are gone are forgotten
constexpr const char* kProtectedBy = "guests.protect_new";

}  // namespace

NewGuests::NewGuests(SightSource sight, control::Handler serve, std::filesystem::path file,
                     std::function<void(const core::Note&)> tell)
    : sight_(std::move(sight)),
      serve_(std::move(serve)),
      file_(std::move(file)),
      tell_(std::move(tell)) {
  std::ifstream lines(file_);
  if (lines) known_.emplace();
  for (std::string line; std::getline(lines, line);)
    if (const auto uuid = parse_bits(line)) known_->insert(GuestId{*uuid});
}

void NewGuests::every_second() {
  const auto sight = sight_();
  if (!sight.config.guests.protect_new) {
    if (std::error_code absent; std::exchange(known_, std::nullopt))
      std::filesystem::remove(file_, absent);
    return;
  }
  const auto& member = sight.loop.member();
  if (!member.hypervisor_answers() || !has_read_all(member)) return;
  const auto now = sight.loop.now().at;
  note_known(member);
  note_candidates(member, now);
  if (now < next_try_) return;
  for (auto& [guest, candidate] : candidates_)
    if (now >= candidate.due) {
      next_try_ = candidate.due = now + kNewGuestRetry;
      return try_to_protect(guest);
    }
}

void NewGuests::note_known(const core::Member& member) {
  if (std::exchange(revision_, member.board_revision()) == member.board_revision()) return;
  auto known = known_.value_or(std::set<GuestId>{});
  if (known.size() > kMaxKnownGuests)
    std::erase_if(known, [&](GuestId guest) { return member.seen_here(guest) == nullptr; });
  for (const GuestId guest : member.protected_guests()) known.insert(guest);
  if (!known_)
    for (const auto& [guest, seen] : member.all_seen_here()) known.insert(guest);
  if (known == known_) return;
  std::string text;
  for (const GuestId guest : known) text += to_uuid(guest) + "\n";
  known_ = std::move(known);
  if (const auto stored = proc::replace_file(file_, text, proc::Flush::content); !stored)
    tell_(core::host_note(core::Severity::warning, "operator", sight_().self.id,
                          stored.error().message));
}

// A transient guest belongs to whoever has created it, such as Pacemaker or a backup tool.
void NewGuests::note_candidates(const core::Member& member, Instant now) {
  const auto is_new = [&](GuestId guest) {
    const auto* seen = member.seen_here(guest);
    return core::runs(seen) && !known_->contains(guest) &&
           member.last_recorded_on(guest) == kNoHost && seen->defined &&
           core::open_copy(member.own_table(), guest) == nullptr;
  };
  std::erase_if(candidates_, [&](const auto& one) { return !is_new(one.first); });
  for (const auto& [guest, seen] : member.all_seen_here())
    if (is_new(guest)) candidates_.try_emplace(guest, Candidate{seen.name, now + kNewGuestSettles});
}

// The check comes first, since every refused protection would go on the audit trail.
void NewGuests::try_to_protect(GuestId guest) {
  if (sight_().loop.member().guest_called(candidates_.at(guest).name)) {
    next_try_ = {};
    return on_refused(guest,
                      "another protected guest has its name; if that one is gone for good, "
                      "unprotect it by its UUID");
  }
  api::ProtectRequest request;
  request.guest = to_uuid(guest);
  const auto on_protected = [this, guest](const boost::json::value& line) {
    next_try_ = {};
    if (const auto done = api::reply_of_line<api::ProtectGuest>(line); !done)
      on_refused(guest, done.error().message);
  };
  serve_(api::request_of<api::CheckGuest>(request, kProtectedBy),
         [this, guest, request, on_protected](const boost::json::value& line) {
           const auto report = api::reply_of_line<api::CheckGuest>(line);
           if (report && report.value().refusals.empty())
             return serve_(api::request_of<api::ProtectGuest>(request, kProtectedBy), on_protected);
           next_try_ = {};
           on_refused(guest, report ? report.value().refusals.front().why : report.error().message);
         });
}

void NewGuests::on_refused(GuestId guest, std::string why) {
  if (const auto found = candidates_.find(guest); found != candidates_.end())
    found->second.refusal = std::move(why);
}

void NewGuests::add_problems(std::vector<core::Problem>& problems) const {
  for (const auto& [guest, candidate] : candidates_)
    if (!candidate.refusal.empty())
      problems.push_back({"new-guest-unprotected"_problem,
                          {{sight_().self.id}, {candidate.name}},
                          {{"why", candidate.refusal}}});
}

}  // namespace wardom::daemon
