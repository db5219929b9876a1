// Where operators' words to the whole domain arrive: from this host's own socket, and from other
// hosts over the ring. Refuses what is not safe, keeps the word as evidence, passes it on, and sees
// to it that the asker gets an answer. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "libha/core/decider/decider.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class OperatorDesk {
 public:
  OperatorDesk(Evidence& evidence, const Board& board, Decider& decider, Target& target)
      : evidence_(evidence), board_(board), decider_(decider), target_(target) {}

  // `ask.from` is this host: an operator's word at its own socket; else it came over the ring.
  void on_ask(const OperatorAsk& ask, Turn& turn);
  void on_answer(const OperatorAnswer& answer, Turn& turn);
  // Ends what nobody has answered: by its result on the volume, or by its timeout.
  void tick(Turn& turn);
  // The orders of this turn that are for this host itself need no ring.
  void keep_own(Turn& turn);

  // The boots of a host that a person may confirm dead: the newest, and earlier ones that hold
  // guests by the tables.
  std::vector<Incarnation> boots(HostId host) const;

 private:
  struct Waiting {
    Instant until;
    Duration patience{0};
    HostId host{};  // who is to answer; kNoHost: whoever decides
    std::optional<std::pair<HostId, Incarnation>> confirmed_dead{};
  };
  std::string why_not_to_fence(HostId host) const;
  std::string why_not_told(HostId host, Instant now) const;
  bool is_deferred(const OperatorAsk& ask, Instant now) const;
  void tell_host(const OperatorAsk& ask, Turn& turn);
  std::string objection(const OperatorAsk& ask, Instant now) const;
  bool about_silent_owner(const OperatorAsk& ask) const;
  bool disarmed() const;

  Evidence& evidence_;
  const Board& board_;
  Decider& decider_;
  Target& target_;
  std::map<Ticket, Waiting> waiting_;  // own operators' requests
};

}  // namespace wardom::core
