#include "libha/core/member/host_journal.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/member/peers.hpp"

namespace wardom::core {
namespace {

std::string_view bmc_address_of(const MemberSettings& settings, HostId host) {
  const auto found = settings.bmc_names.find(host);
  return found == settings.bmc_names.end() ? std::string_view() : found->second;
}

void write_slot_facts(JournalHost& entry, const MemberEvidence& member) {
  const auto& disk = member.disk;
  const auto& recalled = member.recalled;
  entry.slot_boot = disk.slot ? disk.incarnation : recalled.slot_boot;
  entry.machine_id = member.machine_id();
  entry.dmi_uuid = member.dmi_uuid();
  entry.knows_machines = disk.slot ? disk.knows_machines : recalled.knows_machines;
  entry.on_other_copy = member.announced.go_elsewhere();
  entry.stands_at = {};
  if (entry.on_other_copy) entry.stands_at = disk.slot ? disk.sequence : recalled.stands_at;
}

void write_bmc_facts(JournalHost& entry, const Evidence& evidence, const MemberEvidence& member,
                     Instant now) {
  const bool recalled = bmc_is_recalled_credible(evidence, member);
  entry.bmc_credible = !member.heard(now, evidence.timing()) && member.power.silenced == kNoHost &&
                       (recalled || bmc_is_credible(evidence, member.host, now));
  entry.bmc_guid = {};
  if (entry.bmc_credible)
    entry.bmc_guid =
        recalled ? member.recalled.bmc_guid : evidence.identities().reported(member.host);
  entry.bmc_lied_in = member.power.lied_in;
  entry.bmc_turn = member.power.turn;
}

}  // namespace

BootJournal still_valid(BootJournal journal, const MemberSettings& settings, Instant now) {
  std::erase_if(journal.hosts, [&](const JournalHost& one) {
    return !std::ranges::contains(settings.members, one.host);
  });
  // Below that level a release without a journal may have run since, and have seen a later boot.
  const bool complete = journal.level >= kFourthLevel;
  const bool watched = complete && now < journal.watched_until;
  for (auto& one : journal.hosts) {
    one.has_verdict = one.has_verdict && complete;
    one.stays_off = one.stays_off && watched;
    one.bmc_credible = one.bmc_credible && watched && one.bmc == bmc_address_of(settings, one.host);
  }
  if (!watched) {
    journal.override_serial = 0;
    journal.held_until = {};
  }
  return journal;
}

void recall_hosts(const BootJournal& journal, Evidence& evidence, Instant now) {
  evidence.set_own(journal.own);
  for (const auto& one : journal.hosts) evidence.recall(one, now);
  for (const auto digest : journal.own_directories) evidence.note_own_directory(digest);
}

void write_hosts(BootJournal& journal, const MemberSettings& settings, const Evidence& evidence,
                 const Board& board, Instant now) {
  journal.own = evidence.own();
  const auto& directories = evidence.own_directories();
  journal.own_directories.assign(directories.begin(), directories.end());
  journal.hosts.resize(settings.members.size());
  for (std::size_t i = 0; i < journal.hosts.size(); ++i) {
    auto& entry = journal.hosts[i];
    const auto& member = evidence.of(settings.members[i]);
    if (entry.host != member.host) entry.bmc = bmc_address_of(settings, member.host);
    entry.host = member.host;
    entry.newest = member.newest_boot();
    entry.has_verdict = has_known_verdict(evidence, board, member.host);
    const auto told = member.knows_me.value_or(DaemonLife{});
    entry.knows_me_in = told.incarnation;
    entry.knows_me_epoch = told.epoch;
    write_slot_facts(entry, member);
    write_bmc_facts(entry, evidence, member, now);
  }
}

// A daemon that is away for T_F in an outage has lost its lease anyway.
void renew_watch(BootJournal& journal, const Timing& timing, Instant now) {
  const bool needed =
      now < journal.held_until ||
      std::ranges::any_of(
          journal.hosts, [](const JournalHost& one) { return one.bmc_credible || one.stays_off; });
  if (needed && journal.watched_until < now + timing.feed_window)
    journal.watched_until = now + timing.feed_window * 5 / 4;
}

}  // namespace wardom::core
