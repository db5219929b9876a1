// Follows a change of the hosts in wardom.toml. Each host's daemon reads the file when it restarts,
// so hosts with different files run together for a while, or for long. Only a host in the domain
// lock's directory owns the lock or a guest, and the directory follows the files once all hosts
// agree on the members.
#pragma once

#include <cstdint>
#include <vector>

#include "libha/core/base/by_host.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Decider;

class Membership {
 public:
  Membership(const MemberSettings& settings, const Evidence& evidence, const Board& board)
      : settings_(settings), evidence_(evidence), board_(board) {}

  // Records the digest of the sender's file, and reports when it changes.
  void on_beat(const Beat& beat, Turn& turn);

  // According to its newest beat, its file has other members or addresses than this host's.
  bool has_other_members(HostId host) const;
  // For the owner of the lock: the configured members that are heard or in the directory already,
  // and the former ones that are still needed. New members are left out beyond kMaxProposers.
  // Empty: the directory must not change now.
  std::vector<Proposer> wanted_directory(const Decider& decider, Instant now) const;

  void add_file_problems(std::vector<Problem>& list) const;
  // Only while the volume is in use.
  void add_directory_problems(std::vector<Problem>& list, Instant now) const;

 private:
  bool has_other_file(HostId host) const;
  std::vector<HostId> unconfirmed_hosts(Instant now) const;
  std::vector<HostId> former_members() const;
  std::vector<HostId> former_members_that_may_run() const;
  bool is_needed(HostId former) const;

  const MemberSettings& settings_;
  const Evidence& evidence_;
  const Board& board_;
  ByHost<std::uint64_t> digests_;  // of the members' files, from their newest beats
};

}  // namespace wardom::core
