// What the journal says of the domain's hosts, from and to the evidence. Pure functions.
#pragma once

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/boot_journal.hpp"

namespace wardom::core {

// Without what time, another wardom.toml or a daemon of an earlier release may have outdated.
BootJournal still_valid(BootJournal journal, const MemberSettings& settings, Instant now);
void recall_hosts(const BootJournal& journal, Evidence& evidence, Instant now);

// Gives the journal one entry for each member.
void write_hosts(BootJournal& journal, const MemberSettings& settings, const Evidence& evidence,
                 const Board& board, Instant now);
// After all parts have written.
void renew_watch(BootJournal& journal, const Timing& timing, Instant now);

}  // namespace wardom::core
