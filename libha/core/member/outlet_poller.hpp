// Reads the outlet sets of the other hosts, takes the answers into the evidence, and reports sets
// that cannot prove anything. Each reading starts a program, so a set is read seldom while its host
// lives, and quickly only around a power-off.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/decider/inquiry.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class OutletPoller {
 public:
  using Inquiries = std::map<HostId, Inquiry>;

  OutletPoller(const MemberSettings& settings, Evidence& evidence, const Inquiries& inquiries);

  // After the decider's tick, whose power-offs of this turn it tracks as well. routine: this host
  // is one of those that poll living hosts.
  void poll(bool routine, Turn& turn);
  void on_answer(const OutletAnswer& answer, Turn& turn);
  Instant next_deadline() const { return deadline_; }
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  struct Sent {
    OutletOrder order;
    Instant at;
    bool withdrawn{false};
  };
  struct Set {
    HostId host;
    std::size_t index{0};
    std::optional<Sent> pending{};
    std::optional<Instant> next_poll{};
    std::optional<Instant> reported_in{};  // the inquiry, by its start, that `reported` is about
    std::string reported{};
  };

  const OutletEvidence& evidence_of(const Set& set) const;
  const Inquiry* urgent_inquiry(HostId host, Instant now) const;
  Instant next_urgent_reading(const Set& set, const Inquiry& inquiry) const;
  bool a_silence_is_new(Instant now) const;
  void track_switching(Turn& turn);
  void withdraw_power_offs(Turn& turn);
  void report(Set& set, const std::string& error, Turn& turn);

  Evidence& evidence_;
  const Inquiries& inquiries_;
  std::vector<Set> sets_;
  bool routine_{false};
  Instant deadline_{Instant::never()};
};

}  // namespace wardom::core
