// Gives entries their guest's name. The decider assigns a guest for protection before any record
// has that name, so such an entry waits for it a while. On the loop's thread.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/model/inputs.hpp"
#include "libha/features/audit/trail/entry.hpp"

namespace wardom::daemon {

inline constexpr std::chrono::seconds kGuestNameTimeout{10};

class AuditNaming {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using NameOf = std::function<std::optional<std::string>(const GuestId&)>;
  using Record = std::function<void(audit::Entry)>;

  AuditNaming(NameOf name_of, Record record);

  // Without a name, the guest's UUID is the subject.
  void add(audit::Entry entry, const GuestId& guest, Time now);
  // Records what has got its name, or has waited long enough.
  void release(Time now);

 private:
  struct Waiting {
    audit::Entry entry;
    GuestId guest;
    Time until;
  };
  bool try_record(Waiting& one, Time now);

  NameOf name_of_;
  Record record_;
  std::vector<Waiting> waiting_;
};

}  // namespace wardom::daemon
