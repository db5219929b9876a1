#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <set>

#include "libha/api/policy/setting_row.hpp"
#include "libha/api/policy/syntax.hpp"
#include "libha/core/model/setting_tags.hpp"

namespace wardom::api {
namespace {

constexpr Understood kAllUnderstood{Level{4}, 255};

Directory one_of_each() {
  return {[](const std::string&) -> Result<HostId> { return HostId{2}; },
          [](HostId) { return "n2"; },
          [](const std::string&) -> Result<GuestId> { return GuestId{{{7}}}; },
          [](GuestId) { return "db"; }};
}

std::string refusal(const boost::json::object& request, Level level = Level{2}) {
  const auto change = change_of({}, request, one_of_each(), {level});
  return change ? "" : change.error().message;
}

}  // namespace

TEST_CASE("every_stored_setting_has_one_row") {
  std::multiset<std::size_t> parts;
  std::multiset<unsigned> tags;
  for (const auto& row : guest_settings()) {
    if (row.tag == 0) parts.insert(row.part);
    if (row.tag != 0) tags.insert(row.tag);
  }
  CHECK(parts.size() == core::GuestChange::kParts);
  for (std::size_t part = 0; part < parts.size(); ++part) CHECK(parts.count(part) == 1);
  CHECK(tags.size() == kNewestSettingTag);
  for (unsigned tag = 1; tag <= tags.size(); ++tag) CHECK(tags.count(tag) == 1);
}

TEST_CASE("each_setting_changes_itself_alone_and_is_printed_as_it_was_given") {
  const auto all = boost::json::parse(R"({
      "priority": -7, "isolation": "kill", "on_crash": "elsewhere", "on_io_error": "resume",
      "on_shutdown": "restart", "prefer": ["n2"], "avoid": ["n2"], "apart": ["a", "b"],
      "soft": true, "apart_by": "rack-", "together": "shop", "labels": ["ssd"], "after": ["db"],
      "up_when": "30s", "alive_when": "tcp:[2001:db8::5]:22", "on_hang": "leave",
      "max_pause": "300ms", "post_copy": "off", "pinned": true, "storage_fence": false})");
  const auto directory = one_of_each();
  const auto full = change_of({}, all.as_object(), directory, kAllUnderstood).value().to;
  for (const auto& field : all.as_object()) {
    INFO(field.key());
    const boost::json::object request{{field.key(), field.value()}};
    const auto change = change_of(full, request, directory, kAllUnderstood).value();
    GuestWishes policy;
    change.make(policy);
    CHECK(own_settings(policy, directory) == request);
  }
  CHECK(change_of(full, all_settings({}, directory), directory, kAllUnderstood).value().to ==
        GuestWishes{});
}

TEST_CASE("a_wrong_value_is_refused_with_the_reason") {
  for (const auto& pause : boost::json::array{"0ms", "9ms", "61s", "soon", 300})
    CHECK(refusal({{"max_pause", pause}}).starts_with("max_pause is a time from 10"));
  CHECK(refusal({{"post_copy", "yes"}}) == "post_copy is on, off or default");
  CHECK(refusal({{"on_crash", "resume"}}) == "on_crash is leave, restart, elsewhere or default");
  CHECK(refusal({{"priority", 1001}}) == "priority is a number from -1000 to 1000");
  CHECK(refusal({{"alive_when", "30s"}}).starts_with("alive_when is none, agent"));
  CHECK(refusal({{"on_crash", ""}, {"prefer", nullptr}}).empty());
}

TEST_CASE("a_setting_waits_for_its_format_level") {
  CHECK(refusal({{"post_copy", "on"}}, Level{1}).starts_with("post_copy needs format level 2"));
  CHECK(refusal({{"storage_fence", false}}).starts_with("storage_fence needs format level 3"));
  CHECK(refusal({{"priority", 1}}, Level{1}).empty());
  CHECK(change_of({}, {{"storage_fence", true}}, {}, {Level{2}}).value().named.none());
}

TEST_CASE("a_tagged_setting_waits_for_all_hosts_and_leaves_unknown_ones") {
  constexpr SettingTag<std::int32_t> kDelay{3};
  const std::array table{setting({"delay", "Delay", ""}, syntax::Whole{-9, 9}, kDelay)};
  const auto set = [&](int delay, Understood understood) {
    return change_of({}, {{"delay", delay}}, {}, understood, table);
  };
  CHECK(set(4, {Level{3}, 3}).error().message.starts_with("delay needs format level 4"));
  CHECK(set(4, {Level{4}, 2}).error().message.starts_with("delay is not known to all hosts"));
  CHECK(set(0, {Level{4}, 2}).value().named_tags.empty());

  GuestWishes policy;
  policy.tagged.values[200] = "of a later release";
  const auto before = policy;
  set(-4, {Level{4}, 3}).value().make(policy);
  CHECK(policy.tagged.get(kDelay) == -4);
  set(0, {Level{4}, 3}).value().make(policy);
  CHECK(policy == before);
}

TEST_CASE("a_guest_is_up_by_a_sign_that_can_be_looked_for") {
  for (const auto* text : {"started", "agent", "30s", "tcp:10.0.0.5:5432", "tcp:[2001:db8::5]:22"})
    CHECK(to_text(parse_up_when(text).value()) == text);
  for (const auto* text : {"", "tcp:db:5432", "tcp:10.0.0.5", "tcp:10.0.0.5:0", "0s", "2s5", "61m"})
    CHECK_FALSE(parse_up_when(text).has_value());
}

}  // namespace wardom::api
