// The way from setup to `wardomctl setup-host` on each host.
#pragma once

#include <boost/json/value.hpp>
#include <boost/json/value_to.hpp>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/result.hpp"

namespace wardom::setup {

inline constexpr std::chrono::seconds kLookTimeout{90};  // of a request that changes nothing

struct Call {
  std::size_t host{0};  // its place among the hosts, which are sorted by id
  std::string action{};
  boost::json::value request{};
  std::chrono::seconds timeout{kLookTimeout};
};

class Hosts {
 public:
  virtual ~Hosts() = default;
  [[nodiscard]] virtual std::size_t count() const = 0;
  // Makes all calls at once. The replies are in their order; an error names its host.
  virtual std::vector<Result<boost::json::value>> call(const std::vector<Call>& calls) = 0;

  template <class Reply>
  std::vector<Result<Reply>> ask(const std::vector<Call>& calls) {
    std::vector<Result<Reply>> replies;
    for (const auto& reply : call(calls)) replies.push_back(as<Reply>(reply));
    return replies;
  }

  // Error: those of all hosts that have failed, each on a line.
  template <class Reply>
  Result<std::vector<Reply>> ask_all(const std::string& action, const boost::json::value& request) {
    std::vector<Call> calls(count());
    for (std::size_t host = 0; host < calls.size(); ++host) calls[host] = {host, action, request};
    std::vector<Reply> replies;
    std::string errors;
    for (auto& reply : ask<Reply>(calls)) {
      if (reply)
        replies.push_back(std::move(reply).value());
      else
        errors += (errors.empty() ? "" : "\n  ") + reply.error().message;
    }
    if (!errors.empty()) return failure(errors);
    return replies;
  }

 private:
  template <class Reply>
  static Result<Reply> as(const Result<boost::json::value>& reply) {
    if (!reply) return failure(reply.error().message);
    auto typed = boost::json::try_value_to<Reply>(reply.value());
    if (!typed) return failure("a host's reply is of another build; install one on all hosts");
    return boost::outcome_v2::success(std::move(*typed));
  }
};

}  // namespace wardom::setup
