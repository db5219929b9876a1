// What the superblocks say of the volume's use, and this host's part in a hold or a move of it
// (libha/adapters/volume/disk/hold.hpp). While it is held, nothing but the slot is written, and
// that publishes no lease. The keeper's loop alone; the I/O runs in lanes.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "agents/keeper/daemon_service.hpp"
#include "agents/keeper/hold_expiry.hpp"
#include "agents/keeper/survey_server.hpp"

namespace wardom::keeper {

class HoldWatch {
 public:
  struct Parts {
    Lease& lease;
    DaemonService& daemon;
    SurveyServer& surveys;
    disk::Lane& reads;
    disk::Completions& completions;
  };

  // It keeps Options::held_for current.
  HoldWatch(Options& options, const Bits128& boot_id, const Parts& parts,
            std::function<void()> beat_now);

  void open(const JoinedVolume& volume, const VolumeState& state);
  void close() { volume_ = nullptr; }
  // This host's slot says, acknowledged, that it holds for this change.
  void acknowledged(std::uint64_t change, Instant now);
  [[nodiscard]] const HoldExpiry& expiry() const { return expiry_; }

  // The rest needs a volume.

  void take(VolumeState state);
  // Of a read-back: the first superblock, and the newest extent of the own slot.
  void heed(const disk::VolumeNow& now, bool after_first_beat);
  void heed_own(const wire::Extent& extent);
  // Marks a heartbeat as holding, if this host does.
  void mark(Slot& slot) const;
  // After an acknowledged heartbeat.
  void end_hold_if_due();

  [[nodiscard]] const VolumeState& state() const { return seen_.state; }
  [[nodiscard]] bool held() const { return seen_.state.use != VolumeUse::in_use; }
  [[nodiscard]] bool moved() const { return seen_.state.use == VolumeUse::moved; }
  [[nodiscard]] bool may_serve() const { return seen_.may_serve; }
  [[nodiscard]] bool must_reopen() const { return seen_.reopen; }
  [[nodiscard]] bool at_rest() const { return !seen_.asking && !expiry_.writing(); }

 private:
  // Since the volume was joined.
  struct Seen {
    VolumeState state{};
    bool may_serve{false};  // in use, as read after the first heartbeat was acknowledged
    bool asking{false};     // all superblocks are being read
    bool trying{false};     // the new volume is
    bool reaches{false};    // the new volume can be used
    std::optional<Instant> lost_since{};  // no superblock can be found
    bool reopen{false};                   // it is not this volume any more, or not in this shape
  };

  void read_superblocks(bool after_first_beat);
  void take_superblocks(const disk::Superblocks& found, bool after_first_beat);
  void lost(const disk::VolumeError& error);
  void take_moved(const VolumeState& moved);
  void try_new_volume();
  [[nodiscard]] bool holds() const;

  Options& options_;
  Lease& lease_;
  DaemonService& daemon_;
  SurveyServer& surveys_;
  disk::Lane& reads_;
  disk::Completions& completions_;
  std::function<void()> beat_now_;
  disk::Lane tries_{"new-volume", 1, 1};  // may hang without harm
  HoldExpiry expiry_;
  const JoinedVolume* volume_{nullptr};
  Seen seen_;
  LastingTrouble reach_trouble_, moved_trouble_;
};

}  // namespace wardom::keeper
