// Finds QEMU processes that stand still while libvirt calls their guests running. Asks /proc and
// never the process, so a hung one holds nobody up. For people alone. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::daemon {

class QemuWatch {
 public:
  static constexpr Duration kStoppedFor = std::chrono::seconds{2};
  static constexpr Duration kBlockedFor = std::chrono::seconds{10};
  static constexpr std::size_t kGuestsPerLook = 32;  // in turn, and all that stood still

  struct Standstill {
    std::int32_t pid{0};
    bool stopped{false};        // by a signal or a debugger; else in uninterruptible sleep
    std::uint64_t switches{0};  // of context, of its main thread
    Instant since;
    bool hung{false};  // it has lasted too long
  };

  // `proc` stands for /proc.
  explicit QemuWatch(std::string proc = "/proc") : proc_(std::move(proc)) {}

  // To be called each second, with the process of each guest that is said to run.
  void look(const std::map<GuestId, std::int32_t>& running, Instant now);
  // nullptr: it does not hang.
  const Standstill* hung(GuestId guest) const;

 private:
  void look_at(GuestId guest, std::int32_t pid, Instant now);

  std::string proc_;
  std::size_t next_{0};
  std::map<GuestId, Standstill> standing_;
};

}  // namespace wardom::daemon
