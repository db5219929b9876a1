// What has happened to hosts and guests: the evidence behind a state, and the recoveries.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

struct WhyRequest {
  std::string about{};  // a host or a guest
};
BOOST_DESCRIBE_STRUCT(WhyRequest, (), (about))
inline void json_keys(mapping::Keys<WhyRequest>& keys) { keys.may_lack().tolerate_wrong_values(); }

struct WhyFact {
  WallTime at_ms{};
  std::string on{};  // the host that recorded it; empty: wardomctl has added it
  std::string source{};
  std::string what{};
};
BOOST_DESCRIBE_STRUCT(WhyFact, (), (at_ms, on, source, what))
inline void json_keys(mapping::Keys<WhyFact>& keys) { keys.omit_default(&WhyFact::on); }

BOOST_DEFINE_ENUM_CLASS(WhyKind, host, guest)
struct Why {
  std::string about{};
  WhyKind kind{WhyKind::host};
  std::string state{};
  std::vector<WhyFact> chain{};
  std::vector<std::string> answer{};  // for people: what holds now, then its last failure
  std::vector<Problem> problems{};
};
BOOST_DESCRIBE_STRUCT(Why, (), (about, kind, state, chain, answer, problems))
inline void json_keys(mapping::Keys<Why>& keys) { keys.may_lack(&Why::answer, &Why::problems); }
struct AskWhy : Command<WhyRequest, Why> {
  static constexpr std::string_view kName = "why";
};

struct TimelineRequest {
  std::string id{};  // or its start; empty: the last recovery
};
BOOST_DESCRIBE_STRUCT(TimelineRequest, (), (id))
inline void json_keys(mapping::Keys<TimelineRequest>& keys) {
  keys.null_if_default().tolerate_wrong_values();
}

struct RecoverySummary {
  RecoveryId id{};
  std::optional<std::string> host{};
  std::string cause{};
  std::string cause_text{};
  std::string proof{};
  WallTime first_sign{};
  bool finished{false};
  std::vector<std::string> unprotected{};  // guests that went down with the host
};
BOOST_DESCRIBE_STRUCT(RecoverySummary, (),
                      (id, host, cause, cause_text, proof, first_sign, finished, unprotected))

struct TimelineStep {
  std::int64_t t_ms{0};  // from the first sign
  std::optional<std::string> on{};
  std::string what{};
  std::string detail{};  // the stored wording, which scripts may match
  std::string text{};    // the same for people
};
BOOST_DESCRIBE_STRUCT(TimelineStep, (), (t_ms, on, what, detail, text))
inline void json_keys(mapping::Keys<TimelineStep>& keys) { keys.may_lack(&TimelineStep::text); }

// How a down time relates to the true one.
BOOST_DEFINE_ENUM_CLASS(DownBound, exact, at_most, at_least)
struct GuestOutage {
  std::string name{};
  std::optional<std::string> from{};
  std::optional<std::string> to{};
  std::optional<std::int64_t> down_ms{};  // none: it has not run again
  DownBound down_bound{DownBound::at_least};
  WallTime down_since_ms{};
  std::string down_since{};  // "its host's last sign of life"
  std::string result{};
};
BOOST_DESCRIBE_STRUCT(GuestOutage, (),
                      (name, from, to, down_ms, down_bound, down_since_ms, down_since, result))
inline void json_keys(mapping::Keys<GuestOutage>& keys) {
  keys.may_lack(&GuestOutage::down_bound, &GuestOutage::down_since_ms, &GuestOutage::down_since);
}

struct Timeline : RecoverySummary {
  std::vector<TimelineStep> steps{};
  std::vector<GuestOutage> guests{};
};
BOOST_DESCRIBE_STRUCT(Timeline, (RecoverySummary), (steps, guests))
inline void json_keys(mapping::Keys<Timeline>& keys) {
  keys.may_lack(&Timeline::cause, &Timeline::cause_text, &Timeline::unprotected);
}
struct GetTimeline : Command<TimelineRequest, Timeline> {
  static constexpr std::string_view kName = "timeline";
};

struct ListedRecovery : RecoverySummary {
  std::vector<std::string> guests{};
  std::vector<std::string> not_restarted{};
  std::optional<std::int64_t> longest_down_ms{};
  std::optional<DownBound> down_bound{};
};
BOOST_DESCRIBE_STRUCT(ListedRecovery, (RecoverySummary),
                      (guests, not_restarted, longest_down_ms, down_bound))
inline void json_keys(mapping::Keys<ListedRecovery>& keys) {
  keys.may_lack(&ListedRecovery::unprotected);
}
// Oldest first.
struct ListRecoveries : Command<NoArguments, std::vector<ListedRecovery>> {
  static constexpr std::string_view kName = "timeline-list";
};

using TimelineCommands = std::tuple<AskWhy, GetTimeline, ListRecoveries>;

}  // namespace wardom::api
