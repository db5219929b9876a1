// The requests that check, begin, change and end the protection of a guest on this host.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/guest_commands.hpp"
#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"
#include "libha/features/guests/inspect.hpp"
#include "libha/port/hypervisor.hpp"

namespace wardom::daemon {

// Answers, in the loop's thread, why the definition must not be protected beside those that are.
using ConflictCheck =
    std::function<void(const std::string& xml, std::function<void(std::optional<std::string>)>)>;

class ProtectionRequests {
 public:
  ProtectionRequests(CoreRequests& core, port::Hypervisor& hypervisor, Inspections& inspections,
                     ConflictCheck conflict)
      : core_(core),
        hypervisor_(hypervisor),
        inspections_(inspections),
        conflict_(std::move(conflict)) {}

  void check(const Call<api::CheckGuest>& call);
  void protect(const Call<api::ProtectGuest>& call);
  void set(const Call<api::SetGuest>& call);
  void unprotect(const Call<api::UnprotectGuest>& call);
  // For a host that is about to protect the guest (copy_search.hpp).
  void show_copy(const Call<api::ShowCopy>& call);
  void on_described(const port::ActDone& done);

 private:
  struct Protecting {
    control::Answer answer;
    std::vector<std::string> waive;
    GuestWishes wishes{};
    std::string checks{};  // the guest, if it is only to be checked
    bool declares_disks{false};
    bool host_is_chosen{false};  // by --on
  };

  void answer_check(const port::ActDone& done, const Protecting& checking);
  void check_protection(const port::ActDone& done, const Protecting& protecting);
  void submit_protection(const port::ActDone& done, Protecting protecting,
                         const needs::Report& report);

  CoreRequests& core_;
  port::Hypervisor& hypervisor_;
  Inspections& inspections_;
  ConflictCheck conflict_;
  std::map<Ticket, Protecting> describing_;
  std::map<Ticket, control::Answer> showing_;
};

}  // namespace wardom::daemon
