// Requests about migrations on n1 of a simulated domain. The test plays the core's queue, and n2's
// side of the relay.
#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "libha/core/base/second_level.hpp"
#include "libha/features/balance/balance_desk.hpp"
#include "libha/features/balance/balance_views.hpp"
#include "libha/features/migration/migration_targets.hpp"
#include "libha/features/migration/migration_terms.hpp"
#include "libha/features/migration/migrations.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"
#include "test/unit/features/status/views_fixture.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using Kind = core::MigrationEvent::Kind;
using Catch::Contains;

// As wardomd serves a line.
template <class Part, class Typed>
void serve_with(Part& part, void (Part::*method)(const Call<Typed>&), const json::object& line,
                const control::Answer& answer) {
  if (const auto request = read_or_refuse<typename Typed::Request>(line, answer))
    (part.*method)({*request, line, answer});
}

struct MigrationRig final : RelayLink {
  static constexpr HostId kSource{1};
  static constexpr HostId kTarget{2};

  MigrationRig() {
    config.migration = Config::Migration{};
    config.migration->verify_timeout = std::chrono::seconds{3};
    two.power_on();
    two.run(sim::ms(5000));
    two.protect_all_on(host);
    restart();
  }

  Instant now() const override { return host.loop->now().at; }
  Level level() const override { return domain_level; }
  bool ring_up() const override { return true; }
  std::vector<HostId> members() const override { return {kSource, kTarget}; }
  std::string name(HostId id) const override { return config.find_host(id)->name; }
  wire::RelayAddress own() const override { return {kSource, 1, {}}; }
  std::optional<wire::RelayAddress> peer(HostId id) const override {
    return wire::RelayAddress{id, 2, {}};
  }
  void send(const wire::RingMessage& message) override {
    to_target.push_back(std::get<wire::RelayRequest>(message));
  }

  void restart() {
    parts.reset();
    Migrations::Hands hands;
    hands.tell = [this](const core::Note& note) { told.push_back(note); };
    hands.probe = [](GuestId, const UpWhen& when, const auto& then) { then(when.number == 22); };
    hands.plan = [this](const MigrationAsk& ask, const auto& done) {
      checked = [this, ask, done] { done(plan(ask)); };
      if (!slow_check) checked();
    };
    parts.emplace(requests, relay, std::move(hands), storage.root + "/migrations.jsonl");
  }

  // The planner's steps that need no libvirt.
  [[nodiscard]] MigrationPlan plan(const MigrationAsk& ask) const {
    const auto sight = requests.sight();
    const auto entry = sight.loop.member().guest_called(guest.name)->entry;
    MigrationPlan made{guest.name, "n1", judge_target(sight, entry, {}, ask)};
    settle_terms(sight, entry, ask, made);
    made.targets = {{kTarget, "n2"}};
    return made;
  }

  // Until n2 has answered all that it is asked.
  void settle() {
    for (parts->tick(); !to_target.empty(); parts->tick())
      for (const auto& asked : std::exchange(to_target, {})) {
        const auto request = json::parse(asked.json).as_object();
        json::object result{{"found", found_at_target}, {"migrations", json::array{}}};
        if (request.at("do") == "migration-copy") copy = request.at("record");
        relay.on_reply({kTarget, kSource, asked.run, asked.number,
                        json::serialize(control::reply_with(std::move(result)))});
      }
  }

  void set(GuestWishes wishes) {
    core::OperatorAsk ask;
    ask.from = ask.host = host.id;
    ask.request = requests.ticket();
    ask.wish = core::Wish::set_guest;
    ask.guest = guest.id;
    ask.change = core::GuestChange::whole(std::move(wishes));
    host.tended.insert(ask.request.value);
    two.domain.to_daemon(host, sim::us(10), core::Input{std::move(ask)});
    two.run(sim::ms(1000));
  }
  void set_probe(std::uint16_t port) {
    GuestWishes wishes;
    wishes.up_when = {UpSign::port, port, "10.0.0.9"};
    set(wishes);
  }

  static control::Answer into(json::value& kept) {
    kept = nullptr;
    return [&kept](json::value answer) { kept = std::move(answer); };
  }
  void migrate(json::object fields = {}) {
    fields.emplace("guest", guest.name);
    fields.emplace("to", "n2");
    fields.emplace("by", "ada");
    serve_with(parts->desk, &MigrationDesk::migrate, fields, into(reply));
    if (!inputs.empty()) order = std::get<core::MigrateGuest>(std::exchange(inputs, {}).at(0));
  }
  // As the loop does: the event, the reply, the tick.
  void happens(Kind kind, const std::string& why = "", const std::string& withdrawn = "") {
    parts->tracker.on_event({kind, order.guest, guest.name, order.to, order.spec, why, withdrawn});
    if (kind == Kind::done || kind == Kind::failed)
      parts->desk.on_reply({order.request, kind == Kind::done, kFailed, why});
    settle();
    if (kind != Kind::done || !last_reading) return;
    parts->tracker.on_progress(*last_reading);
    settle();
  }
  void begin(json::object fields = {}) {
    migrate(std::move(fields));
    happens(Kind::queued, "the decider's assignment");
    happens(Kind::began);
  }
  void sends(std::uint64_t bytes, std::uint32_t passes, bool stalled = false) {
    parts->tracker.on_progress(
        {.guest = guest.id, .stalled = stalled, .sent_bytes = bytes, .passes = passes});
  }
  template <class Method>
  json::value find(Method method, const json::object& request) {
    serve_with(parts->finder, method, request, into(found));
    settle();
    return found;
  }

  [[nodiscard]] std::string error() const { return api::error_in(reply).error; }
  [[nodiscard]] const json::value& result(const char* key) const {
    return reply.at("result").at(key);
  }
  [[nodiscard]] std::vector<core::Event> events() const {
    std::vector<core::Event> all;
    all.reserve(told.size());
    for (const auto& note : told) all.push_back(note.event);
    return all;
  }

  needs_test::Storage storage;
  Config config = two_hosts();
  TwoHosts two{1};
  sim::Host& host = *two.domain.hosts[0];
  sim::GuestTruth& guest = two.domain.guests[0];
  Level domain_level{kSecondLevel};
  std::string found_at_target{"runs"};
  std::optional<core::MigrationProgress> last_reading{
      core::MigrationProgress{.guest = guest.id, .completed = true}};
  bool slow_check{false};
  std::function<void()> checked;

  std::vector<core::Input> inputs;
  core::MigrateGuest order;
  std::vector<wire::RelayRequest> to_target;
  std::vector<core::Note> told;
  json::value reply;
  json::value found;
  json::value copy;  // the last that n2 has got

  CoreRequests requests{
      [this] { return Sight{config, *config.find_host(kSource), *host.loop, {}}; },
      [this](core::Input input) { inputs.push_back(std::move(input)); }};
  Relay relay{*this, [this](const json::object& request, const control::Answer& answer) {
                if (request.at("do") == "migration-records")
                  serve_with(parts->finder, &MigrationFinder::records, request, answer);
                else
                  serve_with(parts->desk, &MigrationDesk::cancel, request, answer);
              }};
  std::optional<Migrations> parts;
};

history::MigrationRecord ended_record(std::int64_t asked_at, const std::string& from) {
  const auto digits = std::to_string(asked_at);
  return {.id = std::string(12 - digits.size(), '0') + digits,
          .from = from,
          .state = history::MigrationState::done,
          .asked_at = WallTime{asked_at}};
}

// n1 of 128 hosts. Each of the others has 1,000 ended migrations.
struct LargeDomainLink final : RelayLink {
  Instant now() const override { return {}; }
  Level level() const override { return kSecondLevel; }
  bool ring_up() const override { return true; }
  std::vector<HostId> members() const override {
    std::vector<HostId> all;
    for (std::uint16_t id = 1; id <= 128; ++id) all.push_back(HostId{id});
    return all;
  }
  std::string name(HostId id) const override { return "n" + std::to_string(id.value); }
  wire::RelayAddress own() const override { return {HostId{1}, 1, {}}; }
  std::optional<wire::RelayAddress> peer(HostId id) const override {
    return wire::RelayAddress{id, 2, {}};
  }
  void send(const wire::RingMessage& message) override {
    asked.push_back(std::get<wire::RelayRequest>(message));
  }

  // `asked_at`: of a host's migration, by how many newer ones it has.
  void answer_all(Relay& relay, const std::function<std::int64_t(HostId, std::int64_t)>& asked_at) {
    while (!asked.empty())
      for (const auto& one : std::exchange(asked, {}))
        for (const auto& to : one.to) {
          const auto request = mapping::parse<api::MigrationPageRequest>(one.json).value();
          json::array page;
          for (auto newer = request.older_than_newest.value_or(0); newer < request.last;
               ++newer, ++records_sent)
            page.push_back(history::to_json(ended_record(asked_at(to.host, newer), name(to.host))));
          relay.on_reply({to.host, HostId{1}, one.run, one.number,
                          serialize(control::reply_with(json::object{{"migrations", page}}))});
        }
  }

  std::vector<wire::RelayRequest> asked;
  std::int64_t records_sent{0};
};

}  // namespace

TEST_CASE("applied_move_is_recorded_with_its_reason_and_told_for_an_hour") {
  MigrationRig rig;
  rig.begin();
  rig.happens(Kind::failed, "no luck");
  rig.begin({{"mode", "pre-copy"}, {"balance", {{"from", "n1"}, {"why", "n1 is crowded"}}}});
  CHECK(rig.order.spec.cause == core::MigrationCause::balance);
  CHECK(rig.order.spec.allow_post_copy == false);
  rig.happens(Kind::done);
  rig.restart();
  boost::asio::io_context io;
  BalanceDesk balance(io, rig.parts->sight, rig.parts->finder, rig.parts->tracker);
  balance.status({{}, {}, MigrationRig::into(rig.reply)}, std::nullopt);
  rig.settle();
  REQUIRE(rig.result("moved").as_array().size() == 1);
  CHECK(rig.result("moved").at(0).at("reason") == "n1 is crowded");
  const auto ended = rig.host.loop->now().wall.ms;
  const auto note = [&](Duration after) {
    return applied_note(rig.parts->tracker.all(), rig.config.hosts.front(),
                        WallTime{ended + whole_ms(after)});
  };
  CHECK_THAT(in_words(note({}).value_or(core::Problem{})).what,
             Contains(rig.guest.name + " to n2"));
  CHECK_FALSE(note(kBalancedLately + std::chrono::minutes{1}));
}

TEST_CASE("applied_move_is_refused_once_its_plan_is_stale") {
  MigrationRig rig;
  const auto apply = [&](const char* from, const char* mode) {
    rig.migrate({{"mode", mode}, {"balance", json::object{{"from", from}}}});
    return rig.error();
  };
  CHECK_THAT(apply("n1", "post-copy"), Contains("pre-copy"));
  CHECK_THAT(apply("n3", "pre-copy"), Contains("since the plan was made"));
  const core::HostHealth ill{core::HealthState::quarantined,
                             {{.component = core::Component::fan,
                               .calls_for = core::HealthState::quarantined,
                               .what = "a fan has failed"}}};
  rig.two.domain.to_daemon(*rig.two.domain.hosts[1], sim::us(10), core::Input{ill});
  rig.two.run(sim::ms(5000));
  CHECK_THAT(apply("n1", "pre-copy"), Contains("n2 is ill"));
  GuestWishes wishes;
  wishes.pinned = true;
  rig.set(wishes);
  core::MigrateGuest order{Ticket{1}, rig.guest.id, MigrationRig::kTarget, std::chrono::hours{1}};
  order.spec.cause = core::MigrationCause::balance;
  CHECK_THAT(rig.host.loop->member().why_refused(order, rig.host.loop->now()),
             Contains("is pinned"));
}

TEST_CASE("plans_are_made_off_the_loop_and_few_at_a_time") {
  MigrationRig rig;
  boost::asio::io_context io;
  const auto busy = boost::asio::make_work_guard(io);
  BalanceDesk balance(io, rig.parts->sight, rig.parts->finder, rig.parts->tracker);
  std::vector<json::value> replies;
  const auto keep = [&](json::value reply) { replies.push_back(std::move(reply)); };
  serve_with(balance, &BalanceDesk::plan, {{"eagerness", 6}}, keep);
  serve_with(balance, &BalanceDesk::plan, {{"goal", "even"}}, keep);
  for (std::size_t i = 0; i <= kMaxPendingPlans; ++i)
    serve_with(balance, &BalanceDesk::plan, {{"goal", "pack"}}, keep);
  REQUIRE(replies.size() == 3);
  CHECK(replies[0].at("exit") == kUsage);
  CHECK(replies[1].at("exit") == kUsage);
  CHECK(replies[2] == too_many());
  while (replies.size() < 3 + kMaxPendingPlans)
    REQUIRE(io.run_one_for(std::chrono::seconds{60}) == 1);
  CHECK(replies.back().at("result").at("goal") == "pack");
  serve_with(balance, &BalanceDesk::plan, {}, keep);
  REQUIRE(io.run_one_for(std::chrono::seconds{60}) == 1);
  CHECK(replies.back().at("result").at("goal") == "spread");
}

TEST_CASE("migration_fields_become_the_spec") {
  MigrationRig rig;
  rig.migrate({{"mode", "post-copy"},
               {"max_pause_ms", 300},
               {"bandwidth_mib", 40},
               {"in_window", true},
               {"timeout_ms", 7'200'000}});
  const auto& spec = rig.order.spec;
  CHECK(spec.allow_post_copy == true);
  CHECK(spec.max_pause == std::chrono::milliseconds{300});
  CHECK(spec.rate_mib == 40);
  CHECK(spec.in_window);
  CHECK(spec.by == "ada on n1");
  CHECK(std::chrono::ceil<std::chrono::seconds>(rig.order.patience) == std::chrono::hours{2});
}

TEST_CASE("post_copy_is_refused_where_the_guest_forbids_it") {
  MigrationRig rig;
  GuestWishes wishes;
  wishes.migration.post_copy = false;
  rig.set(wishes);
  rig.migrate({{"mode", "post-copy"}});
  CHECK(rig.reply.at("exit") == kRefused);
  CHECK_THAT(rig.error(), Contains("--post-copy on"));
  CHECK(rig.order.guest.is_zero());
  CHECK(rig.parts->tracker.all().empty());
}

TEST_CASE("dry_run_orders_nothing") {
  MigrationRig rig;
  rig.migrate({{"dry_run", true}});
  CHECK(rig.result("possible") == true);
  CHECK(rig.order.guest.is_zero());
  CHECK(rig.parts->tracker.all().empty());
}

TEST_CASE("dry_run_tells_of_a_migration_under_way") {
  MigrationRig rig;
  rig.begin({{"detach", true}});
  rig.migrate({{"dry_run", true}});
  CHECK(rig.result("exit") == kFailed);
  CHECK(rig.result("refusals").at(0).at("id") == "migrating");
}

TEST_CASE("migration_that_is_cancelled_during_its_check_never_begins") {
  MigrationRig rig;
  rig.slow_check = true;
  rig.migrate();
  CHECK(rig.find(&MigrationFinder::cancel, {{"about", rig.guest.name}}).at("ok") == true);
  rig.checked();
  CHECK(rig.result("state") == "cancelled");
  CHECK(rig.inputs.empty());
}

TEST_CASE("migration_is_refused_when_its_target_fails_during_the_check") {
  MigrationRig rig;
  rig.slow_check = true;
  rig.migrate();
  rig.two.domain.power_off(*rig.two.domain.hosts[1], false, {});
  rig.two.run(sim::ms(2000));
  rig.settle();
  CHECK_THAT(rig.error(), Contains("stays here; `wardomctl why n2`"));
  rig.checked();
  CHECK(rig.inputs.empty());
}

TEST_CASE("migration_with_a_wrong_field_is_refused") {
  MigrationRig rig;
  for (const auto& field : json::object{{"mode", "fast"},
                                        {"max_pause_ms", 0},
                                        {"bandwidth_mib", 0},
                                        {"dry_run", "yes"},
                                        {"timeout_ms", -1},
                                        {"patience_ms", 0},
                                        {"id", "../x"},
                                        {"to", ""}}) {
    rig.migrate({{field.key(), field.value()}});
    CHECK(rig.reply.at("exit") == kUsage);
    CHECK_THAT(rig.error(), Contains(std::string(field.key())));
  }
  CHECK(rig.order.guest.is_zero());
}

TEST_CASE("automatic_timeout_grows_with_size_limit_and_queue") {
  using std::chrono::hours;
  using std::chrono::minutes;
  const core::MigrationPolicy policy;
  MigrationRequest request;
  CHECK(automatic_timeout(request, policy, 0, 0) == minutes{10});
  CHECK(automatic_timeout(request, policy, 0, 100) > hours{8});
  CHECK(automatic_timeout(request, policy, std::uint64_t{512} * 1024, 0) > hours{12});
  request.bandwidth_mib = 1;
  CHECK(automatic_timeout(request, policy, 4096, 0) > hours{4});
}

TEST_CASE("migration_to_an_avoided_host_is_made_with_a_warning") {
  MigrationRig rig;
  rig.begin();
  rig.happens(Kind::done);
  CHECK_FALSE(rig.reply.at("result").as_object().contains("warning"));
  GuestWishes wishes;
  wishes.rules.avoid = {MigrationRig::kTarget};
  rig.set(wishes);
  rig.begin();
  rig.happens(Kind::done);
  CHECK_THAT(std::string(rig.result("warning").as_string()),
             Catch::StartsWith(rig.guest.name + " is to avoid n2"));
}

TEST_CASE("migration_with_a_retry_has_one_record_and_one_report_of_each_kind") {
  using enum core::Event;
  MigrationRig rig;
  rig.begin();
  rig.sends(100, 1, true);
  rig.sends(300, 2, true);
  rig.happens(Kind::retrying, "host 2 refused it");
  rig.happens(Kind::began);
  rig.sends(20, 1, true);
  rig.last_reading->sent_bytes = 50;
  CHECK(rig.reply.is_null());
  CHECK_THAT(rig.parts->tracker.metrics(), Contains("wardom_migrations_running 1\n"));
  rig.happens(Kind::done);
  CHECK(rig.result("done") == true);
  CHECK(rig.result("bytes") == 350);
  CHECK(rig.result("passes") == 3);
  CHECK(rig.result("pause_ms").is_null());
  CHECK(rig.result("attempts").at(0).at("why") == "n2 refused it");
  CHECK(rig.copy.at("state") == "done");
  CHECK(rig.events() == std::vector{migration_began, migration_stalled, migration_done});
  CHECK_THAT(rig.parts->tracker.metrics(),
             Contains("wardom_migrations_total{result=\"done\"} 1\n") &&
                 Contains("wardom_migration_sent_bytes_total 350\n"));
}

TEST_CASE("migration_without_a_last_reading_ends_without_its_bytes") {
  MigrationRig rig;
  rig.last_reading.reset();
  rig.begin();
  rig.sends(20, 1);
  rig.happens(Kind::done);
  CHECK(rig.reply.is_null());
  rig.two.run(sim::ms(5100));
  rig.settle();
  CHECK(rig.result("done") == true);
  CHECK(rig.result("bytes").is_null());
}

TEST_CASE("maintenance_that_fails_again_and_again_is_reported_once") {
  using enum core::Event;
  MigrationRig rig;
  rig.order = {{}, rig.guest.id, MigrationRig::kTarget};
  rig.order.spec.cause = core::MigrationCause::maintenance;
  for (const auto end : {Kind::failed, Kind::failed, Kind::failed, Kind::done})
    for (const auto kind : {Kind::queued, Kind::began, end}) rig.happens(kind);
  auto events = rig.events();
  std::erase(events, none);
  CHECK(events == std::vector{migration_began, migration_failed, migration_done});
  CHECK(rig.parts->tracker.all().size() == 4);
}

TEST_CASE("migration_that_a_maintenance_needs_no_more_is_cancelled") {
  MigrationRig rig;
  rig.order = {{}, rig.guest.id, MigrationRig::kTarget};
  rig.order.spec.cause = GENERATE(core::MigrationCause::maintenance, core::MigrationCause::health);
  rig.happens(Kind::queued, "its turn");
  const std::string why = GENERATE("the maintenance is over", "another request took its place");
  rig.happens(Kind::failed, why, why);
  CHECK(rig.parts->tracker.all().at(0)->why == "cancelled: " + why);
  CHECK(rig.parts->tracker.all().at(0)->state == history::MigrationState::cancelled);
  CHECK(rig.events() == std::vector{core::Event::none});
  CHECK(rig.told.at(0).severity == core::Severity::notice);
  CHECK_THAT(rig.parts->tracker.metrics(),
             Contains("wardom_migrations_total{result=\"cancelled\"} 1\n"));
}

TEST_CASE("a_record_tells_of_a_lost_guest_whatever_else_has_happened") {
  MigrationRig rig;
  rig.begin();
  SECTION("it was cancelled") {
    rig.parts->tracker.cancelled_by(rig.parts->tracker.all().at(0)->id, "ada");
  }
  SECTION("its time was over") { rig.happens(Kind::failed, "post-copy goes on"); }
  SECTION("wardomd was restarted") { rig.restart(); }
  rig.happens(Kind::lost, "its memory is lost");
  rig.happens(Kind::failed, "it was cancelled by ada");
  REQUIRE(rig.parts->tracker.all().size() == 1);
  CHECK(rig.parts->tracker.all().at(0)->state == history::MigrationState::failed);
  CHECK(rig.parts->tracker.all().at(0)->why == "its memory is lost");
  CHECK(rig.told.back().event == core::Event::migration_failed);
  CHECK_THAT(rig.told.back().text, Contains("its memory is lost"));
}

TEST_CASE("migration_that_the_core_refuses_leaves_no_record") {
  MigrationRig rig;
  rig.migrate({{"detach", true}});
  rig.parts->desk.on_reply({rig.order.request, false, kFailed, "host 2 is full"});
  CHECK(rig.error() == "n2 is full");
  CHECK(rig.parts->tracker.all().empty());
  CHECK(rig.told.empty());
}

TEST_CASE("migration_is_done_once_its_probe_answers") {
  MigrationRig rig;
  rig.set_probe(22);
  rig.found_at_target = "no answer";
  const bool by_pacemaker = GENERATE(false, true);
  rig.begin(by_pacemaker ? json::object{{"to_node", true}} : json::object{});
  rig.happens(Kind::done);
  CHECK(rig.reply.is_null() != by_pacemaker);
  const bool answers = GENERATE(false, true);
  if (answers) rig.found_at_target = "answers";
  rig.two.run(sim::ms(answers ? 1000 : 3000));
  rig.settle();
  CHECK(rig.reply.at("ok") == (answers || by_pacemaker));
  CHECK(rig.copy.at("state") == (answers ? "done" : "unverified"));
  CHECK(rig.copy.at("verified") == answers);
  CHECK(rig.events().back() ==
        (answers ? core::Event::migration_done : core::Event::migration_failed));
  CHECK(rig.inputs.empty());
}

TEST_CASE("migration_at_level_1_is_done_with_a_warning_about_its_probe") {
  MigrationRig rig;
  rig.set_probe(22);
  rig.domain_level = kFirstLevel;
  rig.begin();
  rig.happens(Kind::done);
  CHECK(rig.result("done") == true);
  CHECK(rig.result("verified").is_null());
  CHECK_THAT(std::string(rig.result("warning").as_string()), Contains("format level 2"));
  const auto list = rig.find(&MigrationFinder::list, {}).at("result");
  CHECK(list.at("migrations").as_array().size() == 1);
  CHECK(list.at("silent").at(0).at("host") == "n2");
}

TEST_CASE("target_tells_what_it_finds_of_a_guest") {
  MigrationRig rig;
  const auto found = [&](GuestId guest) {
    serve_with(rig.parts->verifier, &MigrationVerifier::probe, {{"guest", to_uuid(guest)}},
               MigrationRig::into(rig.reply));
    return rig.result("found");
  };
  CHECK(found(GuestId{}) == "gone");
  CHECK(found(rig.guest.id) == "runs");
  rig.set_probe(22);
  CHECK(found(rig.guest.id) == "answers");
  rig.set_probe(23);
  CHECK(found(rig.guest.id) == "no answer");
}

TEST_CASE("cancellation_is_answered_with_the_outcome") {
  MigrationRig rig;
  rig.begin();
  CHECK(rig.find(&MigrationFinder::cancel, {{"about", rig.guest.name}, {"by", "bob"}}).is_null());
  const auto cancel = std::get<core::CancelMigration>(rig.inputs.at(0));
  rig.parts->desk.on_reply({cancel.request, true, 0, ""});
  SECTION("in time") {
    rig.happens(Kind::failed, "it was cancelled");
    CHECK(rig.found.at("result").at("state") == "cancelled");
    CHECK(rig.error() == "cancelled by bob on n1; " + rig.guest.name + " goes on running on n1");
  }
  SECTION("too late") {
    rig.happens(Kind::done);
    CHECK_THAT(api::error_in(rig.found).error, Contains("has switched to n2"));
    CHECK(rig.result("done") == true);
  }
}

TEST_CASE("client_that_gives_an_id_waits_in_turns") {
  MigrationRig rig;
  rig.begin({{"id", "0123456789ab"}, {"patience_ms", 1}, {"timeout_ms", "auto"}});
  rig.two.run(sim::ms(11'000));
  rig.settle();
  CHECK(rig.reply.at("ok") == true);
  CHECK(rig.result("state") == "running");
  serve_with(rig.parts->desk, &MigrationDesk::wait, {{"id", "0123456789ab"}},
             MigrationRig::into(rig.reply));
  CHECK(rig.reply.is_null());
  rig.happens(Kind::done);
  CHECK(rig.result("done") == true);
}

TEST_CASE("migration_that_a_restart_interrupts_says_so") {
  MigrationRig rig;
  rig.begin();
  rig.restart();
  const auto shown = rig.find(&MigrationFinder::show, {{"about", rig.guest.name}}).at("result");
  CHECK(shown.at("state") == "interrupted");
  CHECK(shown.at("why") == "wardomd of n1 stopped while it was running");
  CHECK(rig.events().back() == core::Event::migration_failed);
}

TEST_CASE("copy_of_a_record_counts_only_until_its_source_is_asked") {
  MigrationRig rig;
  rig.begin();
  auto record = rig.copy.as_object();
  record["id"] = "0123456789ab";
  const auto take = [&](const char* from) {
    record["from"] = from;
    serve_with(rig.parts->tracker, &MigrationTracker::take_copy,
               {{"record", record}, {"from_host", "n2"}}, MigrationRig::into(rig.found));
    return rig.found.at("ok").as_bool();
  };
  CHECK_FALSE(take("n1"));
  CHECK(take("n2"));
  CHECK(rig.find(&MigrationFinder::show, {{"about", "0123"}}).at("result").at("state") ==
        "unknown");
}

TEST_CASE("long_list_of_migrations_comes_in_pages") {
  MigrationRig rig;
  rig.order.to = MigrationRig::kTarget;
  rig.order.spec.cause = core::MigrationCause::maintenance;
  for (std::uint8_t i = 1; i <= 250; ++i) {
    rig.order.guest.bytes[0] = i;
    rig.happens(Kind::queued, "its turn");
  }
  CHECK(rig.find(&MigrationFinder::records, {}).at("result").at("next").is_number());
  CHECK(rig.find(&MigrationFinder::list, {}).at("result").at("migrations").as_array().size() ==
        250);
  CHECK(rig.find(&MigrationFinder::cancel, {{"about", rig.guest.name}}).at("exit") == kUsage);
}

TEST_CASE("list_of_128_hosts_has_the_newest_and_fetches_few_more") {
  constexpr std::int64_t kNewest = 1'000'000;
  MigrationRig rig;
  // How the newest migrations are spread: over all other hosts in turn, or on n2 alone.
  for (const bool spread : {true, false})
    for (const std::int64_t last : {0, 1, 20, 1000}) {
      CAPTURE(spread, last);
      LargeDomainLink link;
      std::optional<MigrationFinder> finder;
      Relay relay(link, [&](const auto& asked, const auto& to) {
        serve_with(*finder, &MigrationFinder::records, asked, to);
      });
      finder.emplace(rig.parts->sight, relay, rig.parts->tracker);
      serve_with(*finder, &MigrationFinder::list, {{"last", last}}, MigrationRig::into(rig.reply));
      link.answer_all(relay, [&](HostId host, std::int64_t newer) {
        const std::int64_t nth = host.value - 2;
        return kNewest - (spread ? newer * 127 + nth : nth * 1000 + newer);
      });
      const auto& listed = rig.result("migrations").as_array();
      REQUIRE(std::ssize(listed) == last);
      auto expected = kNewest;
      for (const auto& one : listed) REQUIRE(one.at("asked_at_ms") == expected--);
      // At worst about `last` in each round, and the rounds double what a host sends.
      CHECK(link.records_sent <= (spread ? 2 : 8) * last + 256);
    }
}

TEST_CASE("host_leaves_out_the_migrations_that_it_has_sent_already") {
  MigrationRig rig;
  rig.begin();
  for (std::int64_t at = 1; at <= 9; ++at)
    serve_with(rig.parts->tracker, &MigrationTracker::take_copy,
               {{"record", history::to_json(ended_record(at, "n2"))}, {"from_host", "n2"}},
               MigrationRig::into(rig.found));
  rig.find(&MigrationFinder::records, {{"last", 5}, {"older_than_newest", 3}});
  const auto& page = rig.found.at("result").at("migrations").as_array();
  REQUIRE(page.size() == 2);
  CHECK(page[0].at("asked_at_ms") == 6);
  CHECK(page[1].at("asked_at_ms") == 5);
}

}  // namespace wardom::daemon
