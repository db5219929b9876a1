// Guests that fail by themselves on a host that lives: what may become of them. Each guest's entry
// says it (GuestEntry::on_failure), else the host's wardom.toml. The target carries it out
// (FailureHandler). Values only; any thread.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// Where a guest's entry says nothing, and how often it may start anew.
struct FailurePolicy {
  std::array<FailureResponse, kFailures> responses{
      FailureResponse::restart, FailureResponse::resume, FailureResponse::leave};  // by Failure
  unsigned restarts{3};                       // in a row; then it is left as it is
  Duration steady{std::chrono::minutes{10}};  // one that has run so long begins a new row
  Duration hang_after{std::chrono::minutes{1}};  // of silence without disk or network activity
  Duration hang_grace{std::chrono::minutes{5}};  // after a start, no guest counts as hung
  Duration stall_after{std::chrono::minutes{1}};  // without an answer, a store counts as stalled
};
inline constexpr Duration kHangAfterMin = std::chrono::seconds{10};
inline constexpr Duration kHangTimeMax = std::chrono::hours{1};
// How often a watched guest is probed.
constexpr Duration hang_probe_interval(const FailurePolicy& policy) {
  return policy.hang_after / 6;
}
// Then a host lists a silent store as missing, and the others begin to probe it.
constexpr Duration store_missing_after(const FailurePolicy& policy) {
  return policy.stall_after / 2;
}
inline constexpr unsigned kMaxRestarts = 100;
inline constexpr Duration kSteadyMin = std::chrono::minutes{1};
inline constexpr Duration kSteadyMax = std::chrono::hours{24};

// Only what is paused by an I/O error can be resumed, and that is not started beside itself.
constexpr bool may_answer(Failure failure, FailureResponse response) {
  switch (response) {
    case FailureResponse::leave:
    case FailureResponse::elsewhere: return true;
    case FailureResponse::restart: return failure != Failure::io_error;
    case FailureResponse::resume: return failure == Failure::io_error;
  }
  return false;
}

inline constexpr std::array kFailureKinds{Failure::crash, Failure::io_error, Failure::shutdown};
static_assert(kFailureKinds.size() == kFailures);
// How wardom.toml, and requests to wardomd, name the response to it.
constexpr const char* key_of(Failure failure) {
  switch (failure) {
    case Failure::crash: return "on_crash";
    case Failure::io_error: return "on_io_error";
    case Failure::shutdown: return "on_shutdown";
  }
  return "?";
}

// Completes "GUEST ". A yield stores these words, and the timeline goes by them.
constexpr const char* describe_failure(Failure failure) {
  switch (failure) {
    case Failure::crash:
      return "has crashed";
    case Failure::io_error:
      return "is paused by an I/O error of a disk";
    case Failure::shutdown:
      return "has shut down by itself";
  }
  return "?";
}

constexpr const char* to_text(FailureResponse response) {
  switch (response) {
    case FailureResponse::leave: return "leave";
    case FailureResponse::restart: return "restart";
    case FailureResponse::elsewhere: return "elsewhere";
    case FailureResponse::resume: return "resume";
  }
  return "?";
}
inline constexpr std::array kFailureResponses{FailureResponse::leave, FailureResponse::restart,
                                              FailureResponse::elsewhere, FailureResponse::resume};
// nullopt: no such word, or it is none for this failure.
constexpr std::optional<FailureResponse> failure_response(Failure failure, std::string_view word) {
  for (auto response : kFailureResponses)
    if (word == to_text(response) && may_answer(failure, response)) return response;
  return std::nullopt;
}
// Those that there are for this failure.
inline std::vector<std::string> failure_words(Failure failure) {
  std::vector<std::string> words;
  for (auto response : kFailureResponses)
    if (may_answer(failure, response)) words.emplace_back(to_text(response));
  return words;
}

// What becomes of the guest then: as its entry says, else as wardom.toml does.
constexpr FailureResponse response_to(Failure failure, const GuestEntry& guest,
                                      const FailurePolicy& policy) {
  const auto at = static_cast<std::size_t>(failure);
  return guest.on_failure[at].value_or(policy.responses[at]);
}

}  // namespace wardom::core
