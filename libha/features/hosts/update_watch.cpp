#include "libha/features/hosts/update_watch.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>

#include "libha/base/proc/identity.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::daemon {
namespace {

using api::KeptUpdateNews;

std::string why_update_stopped(const api::UpdateNews& news) {
  if (!news.error.empty()) return news.error;
  return (news.reboots ? news.origin + " has not come back from its reboot within "
                       : "the command on " + news.origin + " has been silent for ") +
         wardom::to_text(Duration{news.within_ms});
}

core::HostState judged_state(const Sight& sight, HostId host) {
  return *sight.loop.member().host_state(host, sight.loop.now().at);
}

bool is_off(const core::Member& member, const std::string& name) {
  const auto guest = member.guest_called(name);
  return guest && guest->entry.wanted != Wanted::running;
}

std::vector<std::string> guests_still_off(const core::Member& member, const api::UpdateNews& news) {
  auto names = news.stopped;
  std::erase_if(names, [&](const std::string& name) { return !is_off(member, name); });
  return names;
}

}  // namespace

UpdateWatch::UpdateWatch(SightSource sight, Relay& relay, std::filesystem::path file,
                         std::function<void(const core::Note&)> tell)
    : sight_(std::move(sight)), relay_(relay), file_(std::move(file)), tell_(std::move(tell)) {
  boost::system::error_code damaged;
  kept_ = mapping::if_read(mapping::read<KeptUpdateNews>(
      boost::json::parse(proc::read_file(file_).value_or(""), damaged)));
  if (kept_) left_off_ = std::exchange(kept_->left_off, {});
}

void UpdateWatch::take(const Call<api::TellUpdateNews>& call) {
  take_news(call.request, api::envelope_of(call.line).from_host.empty());
  call.reply({});
}

void UpdateWatch::take_news(api::UpdateNews news, bool is_own) {
  constexpr std::size_t kMaxErrorBytes = 600;
  const auto sight = sight_();
  news.error = first_bytes(news.error, kMaxErrorBytes);
  if (is_own) {
    news.origin = sight.self.name;
    relay_.announce(api::request_of<api::TellUpdateNews>(news));
  }
  if (kept_)
    for (const auto& name : guests_still_off(sight.loop.member(), kept_->news))
      left_off_[name] = kept_->news.host;
  for (const auto& name : news.stopped) left_off_.erase(name);
  const auto* host = member_called(sight, news.host);
  if (host == nullptr) return keep(std::nullopt);
  const bool stopped = !news.error.empty();
  keep(KeptUpdateNews{news,
                      {sight.loop.now().wall.ms + news.within_ms.count()},
                      stopped,
                      is_own && !stopped && !news.reboots ? proc::this_boot() : ""});
  if (is_own && stopped) report(host->id);
}

void UpdateWatch::every_second() {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto is_started = [&](const auto& one) { return !is_off(member, one.first); };
  if (!left_off_.empty() && has_read_all(member) && std::erase_if(left_off_, is_started) > 0)
    keep(kept_);
  if (!kept_) return;
  const auto now = sight.loop.now();
  const auto* host = member_called(sight, kept_->news.host);
  if (host == nullptr) return keep(std::nullopt);
  if (!has_read_all(member)) return;
  const auto maintenance = member.maintenance(host->id);
  const bool is_in_maintenance = maintenance && maintenance->on;
  if (!is_in_maintenance) forget_started_guests(member);
  const bool has_ended = !kept_->boot.empty() && kept_->boot != proc::this_boot();
  if (now.wall.ms < kept_->due.ms && !has_ended) return;
  // This host may also have missed the last news.
  if (judged_state(sight, host->id) == core::HostState::alive && !is_in_maintenance &&
      kept_->news.stopped.empty())
    return keep(std::nullopt);
  const auto lock = member.lock(now.at);
  if (kept_->stopped || lock.decider == kNoHost) return;
  if (has_ended)
    return take_news({.host = host->name,
                      .error = sight.self.name + " went down while the command ran there",
                      .stopped = kept_->news.stopped},
                     true);
  keep(KeptUpdateNews{kept_->news, kept_->due, true});
  if (lock.decider == sight.self.id) report(host->id);
}

// Not in a maintenance, where an update names its guests before it stops them.
void UpdateWatch::forget_started_guests(const core::Member& member) {
  auto kept = *kept_;
  kept.news.stopped = guests_still_off(member, kept.news);
  if (kept.news.stopped != kept_->news.stopped) keep(std::move(kept));
}

void UpdateWatch::add_problems(std::vector<core::Problem>& problems) const {
  std::map<HostId, core::Words> left_off;
  for (const auto& [guest, name] : left_off_) {
    const auto* host = member_called(sight_(), name);
    left_off[host == nullptr ? sight_().self.id : host->id].words.push_back(guest);
  }
  for (const auto& [host, guests] : left_off)
    problems.push_back({"update-stopped/left-off"_problem, core::about(host), {{"off", guests}}});
  if (!kept_ || !kept_->stopped) return;
  const auto* host = member_called(sight_(), kept_->news.host);
  if (host == nullptr) return;
  const auto state = judged_state(sight_(), host->id);
  const auto maintenance = sight_().loop.member().maintenance(host->id);
  const bool is_absent = api::is_down(state) || state == core::HostState::suspect;
  problems.push_back(
      {is_absent ? "update-stopped/absent"_problem : "update-stopped"_problem,
       core::about(host->id),
       {{"why", why_update_stopped(kept_->news)},
        {"origin", kept_->news.origin},
        {"in_maintenance", core::Flag{maintenance && maintenance->on}},
        {"off", core::Words{guests_still_off(sight_().loop.member(), kept_->news)}}}});
}

// A file that cannot be written costs only the report, and only if wardomd restarts.
void UpdateWatch::keep(std::optional<KeptUpdateNews> kept) {
  kept_ = std::move(kept);
  auto stored = kept_;
  if (!left_off_.empty()) {
    if (!stored) stored.emplace();
    stored->left_off = left_off_;
  }
  if (!writer_) writer_.emplace(1);
  boost::asio::post(*writer_, [file = file_, kept = std::move(stored)] {
    if (std::error_code absent; !kept)
      std::filesystem::remove(file, absent);
    else
      std::ignore =
          proc::replace_file(file, boost::json::serialize(mapping::write(*kept)), proc::Flush::all);
  });
}

void UpdateWatch::report(HostId host) const {
  const auto off = guests_still_off(sight_().loop.member(), kept_->news);
  tell_(core::host_note(core::Severity::error, "operator", host,
                        "its update has stopped: " + why_update_stopped(kept_->news) +
                            (off.empty() ? "" : "; still off: " + some_names(off)),
                        core::Event::update_stopped));
}

}  // namespace wardom::daemon
