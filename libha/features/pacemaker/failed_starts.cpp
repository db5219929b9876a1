#include "libha/features/pacemaker/failed_starts.hpp"

#include <chrono>

#include "libha/api/error_reply.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::daemon {
namespace {

// Of a guest that is not on record as Pacemaker's, nothing shows that its resource has been
// deleted.
constexpr Duration kUnrecordedIsNamedFor = std::chrono::hours{1};

}  // namespace

control::Answer FailedStarts::on_start(GuestId guest, const std::string& name,
                                       control::Answer answer) {
  if (starts_.size() >= kMaxPending && !starts_.contains(guest)) return answer;
  auto& start = starts_.try_emplace(guest, Start{name, "it did not start in time"}).first->second;
  start.is_given_up = false;
  return [this, guest, answer = std::move(answer)](boost::json::value line) {
    const auto found = starts_.find(guest);
    if (api::result_in(line) != nullptr)
      starts_.erase(guest);
    else if (found != starts_.end() && !found->second.is_given_up)
      found->second.why = api::error_in(line).error;
    answer(std::move(line));
  };
}

void FailedStarts::on_stop(GuestId guest) {
  const auto found = starts_.find(guest);
  if (found == starts_.end() || std::exchange(found->second.is_given_up, true)) return;
  auto& start = found->second;
  start.given_up_at = sight_().loop.now().at;
  auto note = core::host_note(core::Severity::error, "pacemaker", sight_().self.id,
                              "Pacemaker's start of " + start.name + " has failed: " + start.why,
                              core::Event::guest_failed);
  note.guest = guest;
  tell_(note);
}

// Until the guest runs anywhere, is unprotected, or is handed to Wardom.
void FailedStarts::every_second() {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  if (starts_.empty() || !has_read_all(member)) return;
  for (auto at = starts_.begin(); at != starts_.end();) {
    const auto view = member.guest_called(to_uuid(at->first));
    const bool runs = view && view->owner != kNoHost && view->entry.wanted == Wanted::running &&
                      view->entry.phase == GuestPhase::holding && view->entry.failures == 0 &&
                      !member.is_silent(view->owner, sight.loop.now().at);
    auto& start = at->second;
    const bool is_pacemakers = view && view->entry.manager == Manager::pacemaker;
    const bool is_over =
        std::exchange(start.was_pacemakers, is_pacemakers) ||
        (start.is_given_up && sight.loop.now().at - start.given_up_at >= kUnrecordedIsNamedFor);
    at = runs || (!is_pacemakers && is_over) ? starts_.erase(at) : std::next(at);
  }
}

void FailedStarts::add_problems(std::vector<core::Problem>& problems) const {
  for (const auto& [guest, start] : starts_)
    if (start.is_given_up)
      problems.push_back({"guest-start-failed"_problem,
                          core::about_guest(start.name),
                          {{"why", core::Phrase{start.why}}}});
}

}  // namespace wardom::daemon
