#include "libha/core/decider/format_upgrade.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "libha/core/detect/outage.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {

Level FormatUpgrade::initial_level() const {
  return std::max({board_.level(), supported_.oldest, cell_.wanted().level});
}

// The level rises once the slots show that every host whose cells count supports it. That includes
// silent hosts, which may come back. A host that was never there counts as supporting only the
// first level, unless most hosts have started: it would keep them from riding out an outage.
void FormatUpgrade::raise(bool knows_all, Turn& turn, std::optional<Level> most) {
  if (!can_rise()) return;
  Level highest = supported_.newest, oldest = supported_.oldest;
  const auto& hosts = board_.proposers();
  const auto never_started = [&](HostId host) {
    const auto* member = evidence_.find(host);
    return member != nullptr && member->disk.empty_issued && member->incarnation().is_none() &&
           !member->beats.newest;
  };
  const bool most_started = 2 * std::ranges::count_if(hosts, never_started) < std::ssize(hosts);
  for (HostId host : hosts) {
    if (most_started && never_started(host)) continue;
    if (former_member_is_gone(evidence_, board_, host)) continue;  // it retires at level 4
    const bool known = evidence_.has(host) && evidence_.of(host).disk.slot;
    const auto levels = known ? evidence_.of(host).disk.speaks : Levels{};
    highest = std::min(highest, levels.newest);
    oldest = std::max(oldest, levels.oldest);
  }
  if (oldest > highest) return;
  highest = std::max(oldest, std::min(highest, most.value_or(highest)));
  const Level level = std::max(cell_.wanted().level, board_.level());
  if (highest > level && knows_all) {
    cell_.change().level = highest;
    turn.note(with_topic(
        NoteTopic::format_upgrade,
        {Severity::notice, "decider", kNoHost, GuestId{}, RecoveryId{}, Step::none,
         "every host speaks format level " + std::to_string(highest.value) +
             ": the domain goes on in it, and hosts of a release that does not speak it are "
             "refused from now on"}));
  } else if (level > cell_.wanted().level) {
    cell_.change().level = level;
  }
}

// Later releases do not read the old format. The decision is rewritten only once it is superseded,
// because the leading decision is recognised by the daemon that wrote it. And only if it is
// certainly this host's last write: a record that was once readable is never taken back.
void FormatUpgrade::rewrite_old_decision(DomainId domain, LockVersion lock, Turn& turn) {
  const auto& own = board_.decision(evidence_.self());
  const Level level = board_.level();
  const bool behind = !own.in_doubt() && own.sequence != Sequence{} && own.level < level &&
                      own.record.domain == domain && own.record.version < lock;
  const bool last = cell_.settled() && own.sequence >= cell_.sequence();
  if (!behind || !last || rewriting_ || turn.now.at < next_rewrite_) return;
  auto record = own.record;
  record.level = level;
  rewriting_ = turn.ticket();
  turn.orders.decisions.push_back({*rewriting_, std::move(record)});
}

bool FormatUpgrade::on_written(const CellWritten& written, Instant now) {
  if (rewriting_ != written.ticket) return false;
  rewriting_.reset();
  next_rewrite_ = now + volume_patience(evidence_.timing());
  if (written.acknowledged) cell_.saw(written.sequence);
  board_.want_decision(evidence_.self());
  return true;
}

}  // namespace wardom::core
