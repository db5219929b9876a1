#include "agents/keeper/hold_history.hpp"

#include <sstream>

#include "agents/keeper/log.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/digest.hpp"

namespace wardom::keeper {
namespace {

constexpr const char* kHoldHistoryLine = "wardom holds 1";

}  // namespace

HoldHistory::HoldHistory(std::string path) : path_(std::move(path)) {
  std::istringstream in(proc::read_file(path_).value_or(""));
  std::string line;
  if (!std::getline(in, line) || line != kHoldHistoryLine) return;
  in >> volume_ >> place_ >> held_.value >> lost_before_ >> lost_;
  std::uint32_t slot = 0;
  for (Sequence sequence; in >> slot >> sequence.value;) first_read_[slot] = sequence;
}

void HoldHistory::on_join(const Geometry& geometry, const std::string& place) {
  Digest digest;
  digest.text(place);
  digest.word(static_cast<std::uint64_t>(geometry.formatted.ms));
  if (std::exchange(place_, digest.value()) != digest.value() && held_ != Sequence{}) {
    held_ = {};
    changed_ = true;
  }
  if (const auto uuid = to_uuid(geometry.volume_uuid); std::exchange(volume_, uuid) != uuid) {
    held_ = {};
    lost_ = 0;
    first_read_.clear();
  }
}

// Under a hold nothing is written but slots, and heartbeats cover up the loss of those. A hold that
// is ended raises the superblock's sequence; one that is rolled back lowers it.
bool HoldHistory::on_use(VolumeUse use, Sequence sequence, Instant issued, Instant now) {
  if (use == VolumeUse::held && sequence > held_) {
    held_ = sequence;
    lost_before_ = lost_;
    held_seen_ = now;
    changed_ = true;
  }
  if (sequence >= held_ || issued <= held_seen_) return false;
  held_ = {};
  changed_ = true;
  learn(lost_before_ + 1);
  return true;
}

void HoldHistory::learn(std::uint32_t lost_holds) {
  if (lost_holds <= lost_) return;
  lost_ = lost_holds;
  first_older_.clear();
  first_read_.clear();
  changed_ = true;
}

// Below format level 4 no slot has a count, and only its sequence shows that it is newer.
bool HoldHistory::suspect(std::uint32_t index, const Slot& slot, Sequence sequence) {
  learn(slot.lost_holds);
  if (slot.lost_holds == lost_) return false;
  const auto [first, added] = first_read_.try_emplace(index, sequence);
  changed_ = changed_ || added;
  if (sequence >= first->second) return sequence == first->second;
  // An older snapshot was restored since. One step up may be only the other twin.
  return sequence.value <= first_older_.try_emplace(index, sequence).first->second.value + 1;
}

void HoldHistory::flush() {
  if (!changed_) return;
  std::ostringstream out;
  out << kHoldHistoryLine << '\n'
      << volume_ << ' ' << place_ << ' ' << held_.value << ' ' << lost_before_ << ' ' << lost_
      << '\n';
  for (const auto& [slot, sequence] : first_read_) out << slot << ' ' << sequence.value << '\n';
  changed_ = !lane_.submit([path = path_, text = out.str()] {
    if (const auto kept = proc::replace_file(path, text, proc::Flush::all); !kept)
      log(Severity::warning,
          kept.error().message + ": after a boot this host will not notice a rollback");
  });
}

}  // namespace wardom::keeper
