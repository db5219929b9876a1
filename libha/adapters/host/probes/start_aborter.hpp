// port::StartAborter for a real host. Each call has a thread of its own, which may hang in /proc
// and is never waited for; the core asks once per guest at a time.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "libha/core/model/inputs.hpp"
#include "libha/port/start_aborter.hpp"

namespace wardom::daemon {

class StartAborter final : public port::StartAborter {
 public:
  // `done` is called from those threads, and not after the destructor has returned.
  explicit StartAborter(std::function<void(core::ActDone)> done);
  ~StartAborter();
  StartAborter(const StartAborter&) = delete;
  StartAborter& operator=(const StartAborter&) = delete;

  void abort_start(Ticket ticket, GuestId guest, std::string name) override;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace wardom::daemon
