#include "libha/features/migration/migration_finder.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <tuple>

#include "libha/control/caller.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/migration/migration_desk.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using api::kMostListedMigrations;
using api::kUsualListedMigrations;
using control::reply_error;
using control::reply_with;
using history::MigrationState;

constexpr Duration kRecordsTimeout = std::chrono::seconds{3};
constexpr Duration kSourceAnswerMargin = std::chrono::seconds{15};
// Below wire::kMaxRelayedReplyBytes.
constexpr std::size_t kRecordPageBytes = 48 * 1024;
static_assert(kMostListedMigrations == history::kMaxLoggedMigrations);
constexpr std::size_t kShortestIdPrefix = 4;
constexpr std::int64_t kLeastFirstShare = 2;

// Parts of replies, for records that are passed on as their hosts have sent them.
struct PassedMigrations {
  std::vector<json::object> migrations{};
};
BOOST_DESCRIBE_STRUCT(PassedMigrations, (), (migrations))
struct UnaskedForRecords {
  std::vector<api::SilentHost> silent{};
};
BOOST_DESCRIBE_STRUCT(UnaskedForRecords, (), (silent))
struct UnconfirmedMigration {
  MigrationState state{};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(UnconfirmedMigration, (), (state, why))

bool is_of_guest(const history::MigrationRecord& record, const std::string& about) {
  return record.name == about || parse_bits(about) == static_cast<const Bits128&>(record.guest);
}

bool is_about(const history::MigrationRecord& record, const std::string& about) {
  return about.empty() || is_of_guest(record, about) ||
         (about.size() >= kShortestIdPrefix && record.id.starts_with(about));
}

// A copy shows a migration as under way, and its source has not confirmed that.
void mark_unconfirmed(const Sight& sight, history::MigrationRecord& record) {
  const auto* source = member_called(sight, record.from);
  const bool dead =
      source != nullptr &&
      std::ranges::any_of(sight.loop.member().hosts(sight.loop.now().at), [&](const auto& host) {
        return host.host == source->id && host.judged.state == core::HostState::dead;
      });
  record.why = record.from + (dead ? " is dead" : " gives no news of it") + "; it was " +
               to_text(record.state) + " when last heard of";
  record.state = dead ? MigrationState::interrupted : MigrationState::unknown;
}

std::string unasked_text(const std::vector<api::SilentHost>& silent) {
  std::string text;
  for (const auto& one : silent)
    text += (text.empty() ? "; not asked: " : ", ") + one.host + " (" + one.why + ")";
  return text;
}

std::string other_domains_text(const Sight& sight) {
  return sight.config.domains.size() > 1
             ? "; a migration from another domain is known only on the hosts there"
             : "";
}

}  // namespace

void MigrationFinder::records(const Call<api::GetMigrationPage>& call) {
  tracker_.look_at_queue();
  const auto& request = call.request;
  auto ended_left = request.last;
  const auto left_out = request.older_than_newest;
  std::int64_t ended = 0;
  api::MigrationPage page;
  std::int64_t index = 0;
  std::size_t bytes = 0;
  for (const auto* record : tracker_.all()) {
    if (!request.cause.empty() && request.cause != history::to_text(record->cause)) continue;
    if (!is_about(*record, request.about) || (has_ended(record->state) && ended_left-- <= 0))
      continue;
    if (left_out && (!has_ended(record->state) || ended++ < *left_out)) continue;
    if (index++ < request.skip.value_or(0)) continue;
    auto shown = mapping::write(tracker_.shown(*record));
    bytes += json::serialize(shown).size();
    if (bytes > kRecordPageBytes && !page.migrations.empty()) {
      page.next = index - 1;
      break;
    }
    page.migrations.push_back(std::move(shown));
  }
  call.reply(page);
}

// ---- gathering ----------------------------------------------------------------------------------

void MigrationFinder::search(const api::MigrationQuery& request, std::int64_t last, Then then) {
  const auto search =
      std::make_shared<Search>(Search{{request.about, request.cause, last}, std::move(then), last});
  if (!request.owner_of.empty()) {
    const auto view = sight_().loop.member().guest_called(request.owner_of);
    search->asks_all = false;
    if (view) ask_page(search, view->owner == kNoHost ? view->recorded_on : view->owner, 0);
    return finish(search);
  }
  // Two hosts have each record.
  const auto hosts = static_cast<std::int64_t>(relay_.host_count());
  const auto share = 2 * last / std::max<std::int64_t>(hosts, 1);
  search->request.last = std::min(last, std::max(share, kLeastFirstShare));
  const auto line = api::request_of<api::GetMigrationPage>(search->request);
  relay_.ask_all(line, kRecordsTimeout, [this, search](const Relay::Replies& replies) {
    search->silent = replies.silent;
    for (const auto& [host, reply] : replies.by_host) take_page(search, host, 0, reply);
    finish(search);
  });
}

void MigrationFinder::ask_page(const std::shared_ptr<Search>& search, HostId host,
                               std::int64_t skip) {
  auto request = search->request;
  request.skip = skip;
  ++search->awaited;
  const auto line = api::request_of<api::GetMigrationPage>(request);
  relay_.ask(host, line, kRecordsTimeout, [this, search, host, skip](const json::value& reply) {
    take_page(search, host, skip, reply);
    finish(search);
  });
}

void MigrationFinder::take_page(const std::shared_ptr<Search>& search, HostId host,
                                std::int64_t skip, const json::value& reply) {
  const auto page = api::reply_of_line<api::GetMigrationPage>(reply);
  if (!page) {
    search->silent[host] = page.error().message;
    return;
  }
  const auto sight = sight_();
  const auto name = Names(sight.config, sight.loop.member()).host_text(host);
  for (const auto& one : page.value().migrations) {
    const auto record = history::read_migration_record(one);
    if (!record) continue;
    if (has_ended(record->state)) {
      auto& progress = search->progress[host];
      ++progress.received;
      progress.oldest = {record->asked_at, record->id};
    }
    const bool by_source = record->from == name;
    const auto known = search->found.find(record->id);
    if (known == search->found.end() ||
        std::tuple(record->revision, by_source) >
            std::tuple(known->second.record.revision, known->second.by_source))
      search->found[record->id] = {*record, one.get_object(), by_source};
  }
  if (const auto next = page.value().next;
      next && *next > skip && *next <= 2 * kMostListedMigrations)
    ask_page(search, host, *next);
}

// Those that have sent all that they were asked for, and nothing that is too old for the list.
std::vector<HostId> MigrationFinder::hosts_with_more(const Search& search) {
  const auto asked = search.request.last;
  if (asked >= search.last) return {};
  std::vector<Age> ended;
  for (const auto& [id, one] : search.found)
    if (has_ended(one.record.state)) ended.emplace_back(one.record.asked_at, id);
  const bool full = std::ssize(ended) >= search.last;
  const auto oldest_listed = full ? ended.begin() + (search.last - 1) : ended.end();
  std::ranges::nth_element(ended, oldest_listed, std::greater{});
  std::vector<HostId> hosts;
  for (const auto& [host, progress] : search.progress)
    if (progress.received >= asked && !search.silent.contains(host) &&
        (!full || progress.oldest > *oldest_listed))
      hosts.push_back(host);
  return hosts;
}

// NOLINTNEXTLINE(misc-no-recursion): each round asks for at least twice as many, up to `last`
void MigrationFinder::finish(const std::shared_ptr<Search>& search) {
  if (--search->awaited > 0) return;
  const auto hosts = hosts_with_more(*search);
  if (hosts.empty()) return conclude(*search);
  const auto asked = search->request.last;
  search->request.older_than_newest = asked;
  search->request.last = std::min(search->last, asked + std::max(asked, kUsualListedMigrations));
  search->awaited = 1;
  for (const HostId host : hosts) ask_page(search, host, 0);
  finish(search);
}

void MigrationFinder::conclude(Search& search) const {
  const auto sight = sight_();
  std::vector<Found> found;
  for (auto& [id, one] : search.found) {
    if (search.asks_all && !one.by_source && !has_ended(one.record.state)) {
      mark_unconfirmed(sight, one.record);
      one.shown =
          mapping::overlaid(one.shown, UnconfirmedMigration{one.record.state, one.record.why});
    }
    found.push_back(std::move(one));
  }
  std::ranges::sort(found, std::greater{}, [](const Found& one) {
    return std::tuple(!has_ended(one.record.state), one.record.asked_at,
                      std::string_view(one.record.id));
  });
  Silent silent;
  const Names names(sight.config, sight.loop.member());
  for (const auto& [host, why] : search.silent) silent.push_back({names.host_text(host), why});
  search.then(found, silent);
}

// A guest stands for its migration that is under way, or else for its newest.
void MigrationFinder::search_one(const api::MigrationQuery& request, const control::Answer& answer,
                                 std::function<void(const Found&, const Silent&)> then) {
  const auto& about = request.about;
  if (about.empty()) return answer(reply_error(kUsage, "name a guest, or a migration's id"));
  search(request, kUsualListedMigrations,
         [this, about, answer, then = std::move(then)](const auto& found, const auto& silent) {
           if (found.empty())
             return answer(reply_error(
                 kFailed, "no migration has the id \"" + about +
                              "\", and none of such a guest is on record" + unasked_text(silent) +
                              "; see `wardomctl migration list`" + other_domains_text(sight_())));
           const auto& first = found.front().record;
           for (const auto& other : found)
             if (other.record.id != first.id &&
                 (other.record.guest != first.guest || !is_of_guest(other.record, about)) &&
                 !(is_of_guest(first, about) && has_ended(other.record.state)))
               return answer(reply_error(kUsage, "\"" + about + "\" may mean migration " +
                                                     first.id + " or " + other.record.id +
                                                     "; give the whole id"));
           then(found.front(), silent);
         });
}

// ---- commands -----------------------------------------------------------------------------------

void MigrationFinder::list(const Call<api::ListMigrations>& call) {
  const auto last = call.request.last.value_or(kUsualListedMigrations);
  search(call.request, last, [answer = call.answer, last](const auto& found, const auto& silent) {
    PassedMigrations shown;
    std::int64_t ended = 0;
    for (const auto& one : found)
      if (!has_ended(one.record.state) || ended++ < last) shown.migrations.push_back(one.shown);
    answer(reply_with(mapping::overlaid(mapping::write_object(shown), UnaskedForRecords{silent})));
  });
}

void MigrationFinder::show(const Call<api::ShowMigration>& call) {
  const auto& answer = call.answer;
  search_one(call.request, answer, [answer](const Found& found, const Silent& silent) {
    answer(reply_with(mapping::overlaid(found.shown, UnaskedForRecords{silent})));
  });
}

void MigrationFinder::cancel(const Call<api::CancelMigration>& call) {
  const auto& answer = call.answer;
  const api::Envelope who{.by = api::envelope_of(call.line).by,
                          .caller = control::to_json(control::caller_of(call.line))};
  search_one(call.request, answer, [this, who, answer](const Found& found, const auto& silent) {
    const auto& record = found.record;
    const auto* source = member_called(sight_(), record.from);
    if (source == nullptr || has_ended(record.state))
      return answer(reply_error(
          kFailed, cannot_cancel(record) + unasked_text(silent) + other_domains_text(sight_())));
    relay_.ask(source->id,
               api::with_envelope(api::request_of<api::CancelMigrationHere>({record.id}), who),
               kCancelTimeout + kSourceAnswerMargin, answer);
  });
}

void MigrationFinder::wait(const Call<api::WaitForMigration>& call) {
  const auto* source = member_called(sight_(), call.request.host);
  if (source == nullptr) return call.answer(no_host(call.request.host));
  const Duration time = call.request.patience_ms.value_or(kUsualGuestCommand);
  relay_.ask(source->id,
             api::with_envelope(call.line, {.do_ = std::string(api::WaitForMigrationHere::kName)}),
             time + kSourceAnswerMargin, call.answer);
}

}  // namespace wardom::daemon
