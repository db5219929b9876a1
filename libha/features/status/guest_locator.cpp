#include "libha/features/status/guest_locator.hpp"

#include <boost/asio/post.hpp>
#include <chrono>
#include <thread>
#include <vector>

#include "libha/base/proc/thread_priority.hpp"
#include "libha/features/status/views.hpp"
#include "libha/features/status/why_answer.hpp"

namespace wardom::daemon {
namespace {

// Each search reads all tables of the cluster.
constexpr std::size_t kMaxSearches = 8;

using SearchResult = Result<std::vector<site::Whereabouts>>;

SearchResult search_site(const Config& config, DomainId own, site::CellSource& source,
                         const std::string& guest) {
  site::Reader reader(config, [] { return Instant{}; });
  Duration waited{};
  return site::find_whereabouts(reader, source, own, guest, [&] {
    const auto step = config.timing.beat_interval;
    std::this_thread::sleep_for(step);
    return (waited += step) <= disk_silent_after(config.timing);
  });
}

api::GuestState state_there(const site::Whereabouts& found) {
  using Holder = site::Whereabouts::Holder;
  using enum api::GuestState;
  const auto& entry = found.entry;
  if (entry.wanted == Wanted::stopped) return stopped;
  if (found.holder == Holder::silent) return unknown;
  if (found.holder != Holder::lives) return lost;
  if (entry.hand_over) return migrating;
  return entry.phase == GuestPhase::holding ? running : starting;
}

std::string sentence_there(const site::Whereabouts& found) {
  const auto in = " in domain " + found.domain->name;
  const auto on = found.host == nullptr ? in : " on " + found.host->name + in;
  switch (state_there(found)) {
    case api::GuestState::running:
      return "runs" + on;
    case api::GuestState::starting:
      return "is starting" + on;
    case api::GuestState::migrating:
      return "is migrating" + in;
    case api::GuestState::stopped:
      return "is off" + in;
    case api::GuestState::unknown:
      return "was last seen running" + on + ", and that host is silent";
    default:
      return "is down, and waits for a host" + in;
  }
}

std::string namesakes_text(const std::string& guest, const std::vector<site::Whereabouts>& all) {
  std::string text = "several guests of other domains are called \"" + guest + "\"; give a UUID:";
  for (const auto& one : all)
    text.append("\n  ").append(to_uuid(one.entry.guest)).append(" in ").append(one.domain->name);
  return text;
}

}  // namespace

void GuestLocator::find(const std::string& guest, const control::Answer& answer,
                        std::function<void(const site::Whereabouts&)> found,
                        std::function<void()> otherwise) {
  if (waiting_ >= kMaxSearches) return answer(too_many());
  ++waiting_;
  const auto conclude = [this, guest, answer, found = std::move(found),
                         otherwise = std::move(otherwise)](const SearchResult& result) {
    --waiting_;
    if (!result && sight_().loop.member().guest_called(guest))
      otherwise();
    else if (!result)
      answer(control::reply_error(kFailed, "\"" + guest +
                                               "\" is not protected in this domain, and the " +
                                               "others cannot be read: " + result.error().message));
    else if (result.value().size() > 1)
      answer(control::reply_error(kUsage, namesakes_text(guest, result.value())));
    else if (result.value().empty())
      otherwise();
    else
      found(result.value().front());
  };
  if (!worker_) worker_.emplace(1);
  const auto sight = sight_();
  boost::asio::post(*worker_,
                    [this, guest, conclude, &config = sight.config, own = sight.self.domain] {
                      proc::run_in_background("locator");
                      const auto source = open_(stop_);
                      const auto result = source ? search_site(config, own, *source.value(), guest)
                                                 : SearchResult(source.error());
                      boost::asio::post(io_, [conclude, result] { conclude(result); });
                    });
}

void GuestLocator::show(const Call<api::ShowGuest>& call, std::function<void()> otherwise) {
  const auto reply = [this, later = call.later()](const site::Whereabouts& found) {
    auto shown = recorded_details(sight_(), found.entry);
    shown.domain = found.domain->name;
    shown.state = state_there(found);
    if (shown.state == api::GuestState::unknown) shown.condition = api::GuestCondition::unconfirmed;
    if (found.holder == site::Whereabouts::Holder::lives || shown.condition)
      shown.owner = found.host->name;
    later.reply(shown);
  };
  find(call.request.guest, call.answer, reply, std::move(otherwise));
}

void GuestLocator::why(const Call<api::AskWhy>& call, std::function<void()> otherwise) {
  const auto reply = [this, about = call.request.about,
                      later = call.later()](const site::Whereabouts& found) {
    const auto sight = sight_();
    const auto& entry = found.entry;
    api::Why said{about, api::WhyKind::guest, api::word_of(state_there(found))};
    said.answer.push_back(entry.name + " " + sentence_there(found));
    if (auto away = away_text(sight, entry); !away.empty()) said.answer.push_back(std::move(away));
    said.answer.push_back("`wardomctl why` on a host of " + found.domain->name +
                          " has its history and its problems");
    auto recorded = "recorded as " + api::word_of(state_there(found));
    if (!entry.reason.empty()) recorded += ": " + Names(sight).in_text(entry.reason);
    said.chain.push_back({entry.since, found.host == nullptr ? "" : found.host->name, "volume",
                          std::move(recorded)});
    later.reply(said);
  };
  find(call.request.about, call.answer, reply, std::move(otherwise));
}

}  // namespace wardom::daemon
