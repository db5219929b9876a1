// The control socket as a user without root finds it. The test's own account plays that user.
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "libha/base/proc/daemon_socket.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "libha/control/control_server.hpp"
#include "libha/control/refusal_tally.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/control/user_access.hpp"

namespace wardom::control {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;

// The test's thread is the loop's.
struct UserRig {
  UserRig() {
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    path = folder + "/sock";
    access.as_root.clear();
    access.groups = {{"absent", Role::admin}, {"own", Role::viewer}};
    access.names = {[](const std::string& name) -> Result<std::optional<gid_t>> {
                      return name == "own" ? std::optional(::getegid()) : std::nullopt;
                    },
                    [](uid_t) -> Result<std::optional<std::string>> {
                      return std::optional<std::string>("viewer1");
                    }};
    access.terms = [](const Caller& caller, const json::object& request) {
      RequestTerms terms;
      if (caller.role == Role::none || request.contains("forbidden"))
        terms.refusal = reply_refused(Refused::role, "no");
      terms.needs = {.changes = request.contains("change"), .ring = request.contains("gather")};
      return terms;
    };
    access.redact = [](json::value& reply) { reply.as_object()["redacted"] = true; };
    access.on_refusal = [this](const Refusal& refusal) { refusals.push_back(refusal); };
  }
  UserRig(const UserRig&) = delete;
  UserRig& operator=(const UserRig&) = delete;
  ~UserRig() {
    server.reset();
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  }

  void open() {
    const auto handler = [this](const json::object& request, const Answer& answer) {
      ++handled;
      if (request.contains("throw")) throw std::runtime_error("planted");
      if (request.contains("hold"))
        held.push_back(answer);
      else if (request.contains("gather"))
        answer(json::object{{"ok", true}, {kRingBytesField, std::uint64_t{200'000}}});
      else if (!request.contains("drop"))
        answer(reply_with(request));
    };
    server = ControlServer::create(
                 loop, {.path = path, .access = std::make_shared<UserAccess>(access)}, handler)
                 .value();
  }

  static proc::Descriptor send(const std::string& to, const std::string& text) {
    proc::Descriptor client(::socket(AF_UNIX, SOCK_STREAM, 0));
    REQUIRE(proc::connect_local(client.get(), to));
    ::send(client.get(), text.data(), text.size(), MSG_NOSIGNAL);
    return client;
  }

  // Waits without running the loop.
  static json::object receive(const proc::Descriptor& client) {
    std::string line;
    std::array<char, 4096> buffer{};
    for (ssize_t got = 0; (got = ::recv(client.get(), buffer.data(), buffer.size(), 0)) > 0;)
      line.append(buffer.data(), static_cast<std::size_t>(got));
    return json::parse(line).as_object();
  }

  template <class Condition>
  void run_until(Condition done) {
    const auto deadline = std::chrono::steady_clock::now() + 30s;
    while (!done()) {
      REQUIRE(std::chrono::steady_clock::now() < deadline);
      loop.run_one_for(5ms);
    }
  }

  json::object served(const proc::Descriptor& client) {
    char first = 0;
    run_until([&] { return ::recv(client.get(), &first, 1, MSG_PEEK | MSG_DONTWAIT) >= 0; });
    loop.poll();
    return receive(client);
  }
  json::object ask(const std::string& line) { return served(send(path, line + "\n")); }

  std::string folder{"/tmp/wardom-users-XXXXXX"};
  std::string path;
  boost::asio::io_context loop;
  UserAccess access;
  std::unique_ptr<ControlServer> server;
  std::vector<Answer> held;
  std::vector<Refusal> refusals;
  std::size_t handled{0};
};

constexpr const char* kPretence =
    R"({"by":"admin1","from_host":"n9","caller":{"uid":0,"user":"root","role":"root"}})";

}  // namespace

TEST_CASE_METHOD(UserRig, "the_caller_comes_from_the_socket") {
  open();
  const auto reply = ask(kPretence);
  CHECK(
      reply.at("result") ==
      json::object{{"by", "viewer1"}, {"caller", to_json({::geteuid(), "viewer1", Role::viewer})}});
  CHECK(reply.contains("redacted"));
}

TEST_CASE_METHOD(UserRig, "root_keeps_its_limits_and_has_a_socket_of_its_own") {
  access.as_root = {::geteuid()};
  access.limits.user.connections = 0;
  open();
  for (const auto& [socket, mode] : {std::pair{path, 0666}, std::pair{path + ".root", 0600}}) {
    CHECK(std::filesystem::status(socket).permissions() == std::filesystem::perms(mode));
    const auto reply = served(send(socket, std::string(100'000, ' ') + kPretence + "\n"));
    const auto& request = reply.at("result").as_object();
    CHECK(caller_of(request).role == Role::root);
    CHECK(request.at("by") == "admin1");
    CHECK_FALSE(request.contains("from_host"));
    CHECK_FALSE(reply.contains("redacted"));
  }
  CHECK_FALSE(ControlServer::create(loop, {.path = path}, {}));
}

TEST_CASE_METHOD(UserRig, "bad_requests_are_refused_without_the_loop") {
  open();
  const auto refusal_of = [&](const std::string& text) {
    return receive(send(path, text + "\n")).at("refused");
  };
  CHECK(refusal_of(std::string(1'000'000, 'x')) == "size");
  CHECK(refusal_of(R"({"a":[[[[[[[[[]]]]]]]]]})") == "size");
  CHECK(refusal_of(json::serialize(json::object{{"a", json::array(257)}})) == "size");
  CHECK(refusal_of(json::serialize(json::object{{"a", std::string(4097, 'x')}})) == "size");
  CHECK(refusal_of("[]") == "malformed");
  CHECK(refusal_of("{\"a\":\"\xff\"}") == "malformed");
  CHECK(refusal_of(R"({"version":2})") == "malformed");
  CHECK(refusal_of(R"({"forbidden":1})") == "role");
  run_until([&] { return !refusals.empty() && refusals.back().reason == Refused::role; });
  CHECK(handled == 0);
  CHECK(refusals.size() == 5);
  CHECK(refusals.back().caller.user == "viewer1");
  CHECK(refusals.back().request == json::object{{"forbidden", 1}});
}

TEST_CASE_METHOD(UserRig, "a_slow_client_is_told_so") {
  access.timeouts.read = 20ms;
  open();
  CHECK(receive(send(path, "{")).at("refused") == "malformed");
  CHECK(receive(send(path, "")).at("refused") == "malformed");
}

TEST_CASE_METHOD(UserRig, "a_request_counts_until_it_is_answered_though_its_client_has_gone") {
  access.limits.user.connections = 2;
  open();
  for (int i = 0; i < 2; ++i) send(path, "{\"hold\":1}\n");
  run_until([&] { return held.size() == 2; });
  const auto reply = ask("{}");
  CHECK(reply.at("refused") == "rate");
  CHECK(reply.contains("retry_after_ms"));
  held.clear();
  run_until([&] { return ask("{}").at("ok") == true; });
}

TEST_CASE_METHOD(UserRig, "one_slow_command_does_not_hold_up_the_users_others") {
  access.timeouts.queue = 30s;
  open();
  std::vector<proc::Descriptor> clients(5);
  for (auto& client : clients) client = send(path, "{\"do\":\"slow\",\"hold\":1}\n");
  run_until([&] { return held.size() == 4; });
  CHECK(ask(R"({"do":"quick"})").at("ok") == true);
  CHECK(held.size() == 4);
  held.front()(reply_with({}));
  run_until([&] { return held.size() == 5; });
}

TEST_CASE_METHOD(UserRig, "a_handler_that_fails_is_an_error_and_no_crash") {
  open();
  CHECK(ask(R"({"throw":1})").at("exit") == 1);
  CHECK(ask(R"({"drop":1})").at("exit") == 1);
  CHECK(ask("{}").at("ok") == true);
}

TEST_CASE_METHOD(UserRig, "a_name_service_that_hangs_gives_no_role_and_is_named") {
  std::promise<void> answers;
  access.names.group_id = [ready = answers.get_future().share(),
                           ask = access.names.group_id](const std::string& name) {
    ready.wait();
    return ask(name);
  };
  open();
  CHECK_THAT(std::string(ask("{}").at("error").as_string()), Catch::Contains("name service"));
  CHECK(served(send(path + ".root", "{}\n")).at("ok") == true);
  answers.set_value();
  run_until([&] { return ask("{}").at("ok") == true; });
}

TEST_CASE_METHOD(UserRig, "changes_and_ring_traffic_run_out_and_other_requests_go_on") {
  access.timeouts.queue = 1s;
  access.limits.user.changes = {0.001, 1};
  access.limits.user.ring_kb = {0.001, 100};
  open();
  CHECK(ask(R"({"change":1})").at("ok") == true);
  CHECK(ask(R"({"gather":1})") == json::object{{"ok", true}, {"redacted", true}});
  const auto change = send(path, "{\"change\":1}\n");
  const auto gathering = send(path, "{\"gather\":1}\n");
  CHECK(ask("{}").at("ok") == true);
  CHECK_THAT(serialize(served(change)), Catch::Contains("changes a second"));
  CHECK_THAT(serialize(served(gathering)), Catch::Contains("traffic between hosts"));
  CHECK(handled == 3);
}

TEST_CASE_METHOD(UserRig, "a_stop_reports_the_refusals_that_are_only_counted") {
  open();
  for (int i = 0; i < 10; ++i) receive(send(path, "[]\n"));
  server->stop_serving_users();
  std::uint64_t counted = 0;
  for (const auto& refusal : refusals) counted += refusal.count;
  CHECK(counted == 10);
}

TEST_CASE_METHOD(UserRig, "the_users_thread_does_not_inherit_a_raised_priority") {
  const int before = ::getpriority(PRIO_PROCESS, 0);
  ::setpriority(PRIO_PROCESS, 0, -10);  // as wardomd's unit does; without root it stays
  open();
  ::setpriority(PRIO_PROCESS, 0, before);
  ask("{}");
  std::vector<int> priorities;
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
    std::string name;
    std::ifstream(task.path() / "comm") >> name;
    const auto id = static_cast<id_t>(std::stoul(task.path().filename()));
    if (name == "users") priorities.push_back(::getpriority(PRIO_PROCESS, id));
  }
  REQUIRE_FALSE(priorities.empty());
  for (const int nice : priorities) CHECK(nice >= 0);
}

TEST_CASE("a_thousand_changes_are_paced_and_none_is_refused") {
  UserLimiter limiter({});
  const SteadyTime began{1h};
  auto now = began;
  for (std::uint64_t id = 0; id < 1000; ++id) {
    REQUIRE_FALSE(limiter.connect(1, now));
    limiter.enqueue({id, 1, "change", 1, {.changes = true}});
    const auto asked = now;
    auto turn = limiter.next(now);
    while (!turn) turn = limiter.next(now += 250ms);
    REQUIRE(now - asked < 1s);
    REQUIRE_FALSE(turn->excess);
    limiter.finish(turn->job);
    limiter.disconnect(1);
    now += 10ms;
  }
  CHECK(now - began > 349s);
  CHECK(now - began < 352s);
}

TEST_CASE("a_pool_and_the_ring_are_shared_by_all_users") {
  UserLimiter limiter({});
  const SteadyTime now{1h};
  const JobNeeds needs{.ring = true, .pool = "long", .pool_size = 1};
  limiter.enqueue({1, 1, "list", 4, needs});
  limiter.enqueue({2, 2, "list", 4, needs});
  const auto first = limiter.next(now).value().job;
  CHECK_FALSE(limiter.next(now));
  limiter.finish(first);
  limiter.charge_ring(first.account, 8'500'000, now);
  CHECK_FALSE(limiter.next(now + 900ms));
  CHECK(limiter.next(now + 1100ms).value().job.id == 2);
}

TEST_CASE("an_admins_command_runs_while_operators_wait_for_all_that_they_may") {
  const UserLimits limits;
  UserLimiter limiter(limits);
  const SteadyTime now{1h};
  auto runs = [&, id = std::uint64_t{0}](const JobNeeds& needs) mutable {
    ++id;
    limiter.enqueue({id, static_cast<UserLimiter::Account>(id), "any", 1, needs});
    return limiter.next(now).has_value();
  };
  for (std::size_t i = 0; i < limits.unanswered; ++i) REQUIRE(runs({}));
  CHECK_FALSE(runs({}));
  for (std::size_t i = 0; i < limits.unanswered_reserve; ++i)
    CHECK(runs({.may_use_reserve = true}));
  CHECK_FALSE(runs({.may_use_reserve = true}));
}

TEST_CASE("the_systems_name_service_knows_root") {
  const auto names = system_name_service();
  CHECK(names.user_name(0).value() == "root");
  CHECK(names.group_id("root").value() == gid_t{0});
  CHECK_FALSE(names.group_id("no such group").value());
}

TEST_CASE("connections_and_rates_are_limited_for_each_user") {
  UserLimiter limiter({});
  const SteadyTime now{1h};
  const auto takes = [&](UserLimiter::Account account) {
    std::size_t taken = 0;
    while (!limiter.connect(account, now)) ++taken;
    return taken;
  };
  CHECK(takes(UserLimiter::kWithoutRole) == 8);
  for (const int user : {1, 2, 3}) CHECK(takes(user) == 32);
  CHECK(takes(4) == 24);
  CHECK(takes(5) == 4);

  std::size_t requests = 0;
  for (; !limiter.connect(6, now); ++requests) limiter.disconnect(6);
  CHECK(requests == 300);
  CHECK(limiter.connect(6, now).value().retry_after == 10ms);
  CHECK_FALSE(limiter.connect(6, now + 11ms));
}

TEST_CASE("greedy_users_share_a_quarter_of_the_loop_and_starve_no_modest_one") {
  UserLimiter limiter({});
  constexpr UserLimiter::Account kModest = 99;
  const SteadyTime began{1h};
  std::chrono::milliseconds used{};
  std::chrono::nanoseconds longest_wait{};
  std::uint64_t id = 0;
  for (UserLimiter::Account user = 0; user < 10; ++user) limiter.enqueue({++id, user, "view"});
  limiter.enqueue({++id, kModest, "view"});
  SteadyTime asked = began;
  bool waits = true;
  for (auto now = began; now < began + 60s; now += 1ms) {
    if (!waits && now >= asked + 500ms) {
      limiter.enqueue({++id, kModest, "view"});
      asked = now;
      waits = true;
    }
    const auto turn = limiter.next(now);
    if (!turn) continue;
    const auto user = turn->job.account;
    if (user != kModest) limiter.enqueue({++id, user, "view"});
    if (user == kModest) {
      REQUIRE_FALSE(turn->excess);
      longest_wait = std::max(longest_wait, now - asked);
      waits = false;
    }
    if (turn->excess) continue;
    const auto cost = user == kModest ? 2ms : 40ms;
    used += cost;
    now += cost;
    limiter.finish(turn->job);
    limiter.charge(user, cost, now);
  }
  CHECK(used > 14s);
  CHECK(used < 16s);
  CHECK(longest_wait < 500ms);
}

TEST_CASE("a_user_who_has_used_up_the_time_is_refused_until_it_has_grown_back") {
  UserLimiter limiter({.loop_ms = {1000, 5000}});
  const SteadyTime now{1h};
  limiter.charge(1, 1099ms, now);
  limiter.enqueue({1, 1, "view"});
  CHECK(limiter.next(now).value().excess.value().retry_after == 1s);
  limiter.enqueue({2, 1, "view"});
  CHECK_FALSE(limiter.next(now + 1s).value().excess);
}

TEST_CASE("a_flood_of_refusals_is_a_few_reports_that_count_all") {
  RefusalTally tally;
  std::uint64_t reports = 0;
  std::uint64_t counted = 0;
  const RefusalTally::Time began{1h};
  for (auto now = began; now < began + 600s; now += 10ms) {
    auto told = tally.due(now);
    if (now < began + 300s)
      if (auto single = tally.add({{7, "viewer1", Role::viewer}, Refused::rate, {}, ""}, now))
        told.push_back(*single);
    reports += told.size();
    for (const auto& one : told) counted += one.count;
  }
  CHECK(counted == 30'000);
  CHECK(reports < 12);
  CHECK(tally.empty());

  std::size_t singles = 0;
  for (std::uint32_t uid = 0; uid < 10'000; ++uid)
    if (tally.add({{uid, "", Role::none}, Refused::rate, {}, ""}, began)) ++singles;
  CHECK(singles == RefusalTally::kMaxTallies + RefusalTally::kSingleExcesses);
}

}  // namespace wardom::control
