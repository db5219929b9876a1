// Judges this host's claim against the other hosts' records. This check keeps a guest from running
// twice, provided that all cells were read after the claim was stored. Keeps no state.
#pragma once

#include <cstdint>
#include <string>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

// What the source of a migration to this host has recorded.
struct MigrationOffer {
  enum class State : std::uint8_t {
    none,  // it offers the guest no more, or is dead
    open,  // it holds the guest, and offers it
    sent,  // it has sent all of the guest, and yielded it
  };
  State state{State::none};
  const Claim* claim{nullptr};
  // By post-copy: the guest may run here before it is yielded.
  bool committed() const {
    return claim != nullptr && claim->entry->hand_over->post_copy != PostCopy::no;
  }
};

class ClaimChecker {
 public:
  ClaimChecker(const Evidence& evidence, const Board& board, const OwnTable& table)
      : evidence_(evidence), board_(board), table_(table) {}

  // `xml`: the guest's newest definition when a start was prepared; empty: there was none.
  [[nodiscard]] bool has_changed_since(const std::string& xml, GuestId guest) const;
  // Why the claim must not become a start; empty: nothing speaks against it.
  std::string objection(const Assignment& assignment) const;
  // The same for the definition that is about to start, where only a storage fence allows that.
  std::string fence_objection(const Assignment& assignment) const;
  // For a record that is outdated (detect/outdated_record.hpp).
  std::string outdated_objection(const Claim& record) const;
  // The offer of `source`, which has the guest by generation `held_by`, for this host's claim of
  // generation `claimed_by`.
  MigrationOffer offer(const GuestFacts& facts, HostId source, Generation held_by,
                       Generation claimed_by) const;
  // The source's entry, if it has an open offer for this assignment. A source in another domain has
  // sent the guest by then.
  const Claim* open_offer(const Assignment& assignment) const;

 private:
  const Evidence& evidence_;
  const Board& board_;
  const OwnTable& table_;
};

}  // namespace wardom::core
