// What every part of wardomd works with. On the loop's thread, but for `inbox`, `io` and `journal`.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <filesystem>
#include <functional>
#include <utility>

#include "agents/wardomd/daemon.hpp"
#include "agents/wardomd/journal.hpp"
#include "libha/adapters/libvirt/hypervisor.hpp"
#include "libha/base/proc/clock.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/core_requests.hpp"
#include "libha/features/request_parts.hpp"
#include "libha/runtime/inbox.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::daemon {

inline core::Now read_clocks() {
  return {proc::raw_now(), {whole_ms(proc::read_clock(CLOCK_REALTIME))}};
}

struct Context {
  const DaemonOptions& options;
  const Config& config;
  const HostConfig& self;
  boost::asio::io_context& io;
  runtime::Inbox& inbox;
  Journal& journal;
  CoreRequests& to_core;
  SightSource sight;
  StatusSource status;
  std::function<void()> turn;  // of the loop, at once
  // These are set while wardomd starts, before the first turn.
  libvirt::LibvirtHypervisor* hypervisor{nullptr};
  runtime::Loop* loop{nullptr};
  Relay* relay{nullptr};

  [[nodiscard]] const core::Member& member() const { return loop->member(); }
  [[nodiscard]] std::filesystem::path state_dir() const { return folder(options.protected_list); }
  [[nodiscard]] std::filesystem::path history_dir() const { return folder(options.archive); }
  [[nodiscard]] std::filesystem::path run_dir() const { return folder(options.control_socket); }

  // An adapter's event goes into the inbox as it is.
  template <class Event>
  [[nodiscard]] std::function<void(Event)> arrives() const {
    return [this](Event event) { inbox.put(std::move(event)); };
  }
  // One that the core takes as it is.
  template <class Event>
  [[nodiscard]] std::function<void(Event)> is_input() const {
    return [this](Event event) { inbox.put(core::Input{std::move(event)}); };
  }
  [[nodiscard]] std::function<void(const core::Note&)> teller() const {
    return [this](const core::Note& note) { loop->tell(note); };
  }
  // `then` is called on the loop's thread.
  void ask_agent(GuestId guest, const std::function<void(bool)>& then) const {
    hypervisor->ask_agent(guest, [this, then](bool answers) {
      boost::asio::post(io, [then, answers] { then(answers); });
    });
  }

 private:
  static std::filesystem::path folder(const std::filesystem::path& file) {
    return file.parent_path();
  }
};

}  // namespace wardom::daemon
