#include "libha/core/lock/vote_declaration.hpp"

#include "libha/core/lock/stale_votes.hpp"

namespace wardom::core {

void VoteDeclaration::on_device_lost(bool forgotten) {
  run_.reset();
  withdrawn_ = withdrawn_ || forgotten;
}

void VoteDeclaration::on_cast(Ticket ticket, LockVersion under, Duration vote_lasts, Instant now) {
  cast_under_ = under;
  withdrawn_ = false;
  counts_from_ = now;
  lasts_ = vote_lasts;
  first_no_.reset();
  if (!run_ || run_->under != under) run_ = Run{ticket, under};
}

void VoteDeclaration::on_not_cast(Ticket ticket) {
  cast_under_ = {};
  run_.reset();
  if (!first_no_) first_no_ = ticket;
}

void VoteDeclaration::on_taken(Ticket ticket) {
  // Votes under earlier versions no longer count.
  if (raises(ticket)) wanted_ = run_->under;
  if (first_no_ && ticket >= *first_no_) withdrawn_ = true;
}

bool VoteDeclaration::raises(Ticket taken) const {
  return run_ && taken >= run_->first && wanted_ != run_->under && wanted_ != LockVersion{};
}

// What matters is since when the slot has declared any vote: a read issued later shows whatever was
// decided by a host that did not see the declaration.
void VoteDeclaration::on_stored(LockVersion under, Instant now) {
  const bool continues = stored_ && stored_->under != LockVersion{} && under != LockVersion{};
  if (continues)
    stored_->under = under;
  else if (!is_stored(under))
    stored_ = Stored{under, now};
}

void VoteDeclaration::expire(bool has_device, Instant now) {
  if (!counts_from_) counts_from_ = now;
  if (!has_device && now - *counts_from_ >= counted_by_two_clocks(lasts_)) withdrawn_ = true;
}

// The declaration rises only in on_taken(), so it covers the earlier vote until that is replaced.
// What an earlier daemon declared is unknown until a heartbeat reports it.
//
// It becomes 0 only once no vote of this host counts, and then stays 0 until that is stored: else
// the acknowledgement of the earlier declaration could be mistaken for that of the next.
void VoteDeclaration::update(bool intends, LockVersion version) {
  const bool stored_none = is_stored(LockVersion{});
  if (wanted_ == LockVersion{} && !stored_none) return;
  const bool no_vote = withdrawn_ || stored_none;
  if (!intends && withdrawn_)
    wanted_ = LockVersion{};
  else if (intends && no_vote && wanted_.value_or(LockVersion{}) == LockVersion{})
    wanted_ = version;
}

std::optional<Instant> VoteDeclaration::covers_since(LockVersion version) const {
  const bool covers = wanted_ != LockVersion{} && stored_ && stored_->under != LockVersion{} &&
                      stored_->under <= version;
  return covers ? std::optional(stored_->since) : std::nullopt;
}

}  // namespace wardom::core
