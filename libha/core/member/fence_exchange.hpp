// What beats say of storage fences, since a fenced host cannot use the state volume. Others tell it
// that it is fenced, and which of its guests may run elsewhere; it ends those. After a reboot it
// answers with the new boot, which is the evidence for `rebooted`. One thread, pure.
#pragma once

#include <map>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class OwnLease;
class Target;

class FenceExchange {
 public:
  FenceExchange(const MemberSettings& settings, Evidence& evidence, const Board& board,
                OwnLease& lease, const Target& target)
      : settings_(settings), evidence_(evidence), board_(board), lease_(lease), target_(target) {}

  // Any authenticated beat that says something of a fence, even a replayed one: a boot that was
  // fenced stays so, and a reply counts by its token.
  void on_beat(const Beat& beat, Turn& turn);
  // Completes what the next beat says to each addressee.
  void add_words(std::vector<BeatWord>& words, Turn& turn);
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  struct Question {
    Incarnation boot;
    std::uint64_t token{0};
    std::size_t turn{0};  // of its guests
  };
  struct Told {
    std::uint64_t token{0};
    Instant at;
    bool fenced{false};  // false: it only asked
  };

  void on_word(HostId from, const FenceWord& word, Turn& turn);
  void on_reply(HostId from, const FenceReply& reply, Instant now);
  [[nodiscard]] const Slot* slot_of(HostId host, const Incarnation& boot) const;
  void add_fence_problems(const StorageFence& fence, std::vector<Problem>& list) const;
  FenceWord word_for(HostId host, Turn& turn);

  const MemberSettings& settings_;
  Evidence& evidence_;
  const Board& board_;
  OwnLease& lease_;
  const Target& target_;
  std::map<HostId, Question> questions_;
  std::map<HostId, Told> told_;
  std::map<GuestId, Instant> next_kill_;
};

}  // namespace wardom::core
