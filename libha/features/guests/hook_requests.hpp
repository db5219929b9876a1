// Answers libvirt's hook.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "libha/api/guest_commands.hpp"
#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"
#include "libha/features/guests/fresh_reads.hpp"
#include "libha/features/guests/image_announcements.hpp"

namespace wardom::daemon {

class HookRequests {
 public:
  HookRequests(CoreRequests& core, ImageAnnouncements& announcements)
      : core_(core), announcements_(announcements) {}

  void may_start(const Call<api::MayStart>& call);
  // The hook has asked whether a guest may start, since this daemon began.
  bool asked() const { return asked_; }
  // `update`: brings the hook's list of protected disks up to date with what the core has read.
  void update_disks_by(std::function<Result<void>()> update) { update_disks_ = std::move(update); }
  // `check`: why a guest that this host holds, or that `arrives` from another domain, must not
  // start here.
  using StartCheck = std::function<void(const GuestEntry&, bool arrives,
                                        std::function<void(std::optional<std::string>)>)>;
  void check_starts_by(StartCheck check) { check_start_ = std::move(check); }
  // After each turn of the loop.
  void tick() { reads_.tick(); }

 private:
  struct Question {
    GuestId guest;
    std::string name;
    core::HookOp op;
    control::Answer answer;
  };
  void answer_by_records(const Question& question, bool everywhere);
  // A refusal has been answered.
  core::StartAnswer ask_core(const Question& question);
  void answer_after_read(const Question& question);
  std::optional<std::string> recorded_images(const Question& question) const;
  void check_new_images(const Question& question, const ImageIds& images);
  void ask_other_domains(const Question& question, ImageIds images);

  CoreRequests& core_;
  ImageAnnouncements& announcements_;
  FreshReads reads_{core_};
  std::function<Result<void>()> update_disks_;
  StartCheck check_start_;
  bool asked_{false};
};

// Why `virsh` is refused, and the command to use instead. `reason`: the core's.
std::string hook_refusal(const Sight& sight, GuestId guest, core::HookOp op,
                         const std::string& reason);

}  // namespace wardom::daemon
