#include "fencing/outlets.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>

#include "libha/adapters/power/fence_agent/blocking_outlets.hpp"

namespace wardom::fencing {
namespace {

using core::OutletAction;
using core::OutletState;
using fence_agent::BlockingOutlets;

// A set that hangs leaves the others their share of the time.
HostOutlets::Deadline share_of(HostOutlets::Deadline until, std::size_t sets_left) {
  const auto now = BlockingOutlets::Clock::now();
  return now + (until - now) / static_cast<int>(sets_left);
}

// A retry finds the outlets as the call before has left them, so that one's reading counts on.
constexpr std::chrono::minutes kReadingOnLasts{5};

bool is_recent(const std::filesystem::path& file) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(file, error);
  if (error) return false;
  const auto now = std::filesystem::file_time_type::clock::now();
  return written <= now && now - written < kReadingOnLasts;
}

void add_reason(std::string& reasons, const OutletSet& set, const std::string& reason) {
  reasons += (reasons.empty() ? "its outlets " : "; its outlets ") + set.name + " " + reason;
}

}  // namespace

HostOutlets::HostOutlets(const Config& config, const HostConfig& host)
    : config_(config), host_(host), sets_(fence_agent::confirmed_sets(host)) {}

// One whole reading is always waited for, since it may veto the fencing.
bool HostOutlets::bmc_reads_on(Deadline until) const {
  const auto last = std::max(until, Deadline::clock::now()) + config_.timing.bmc_timeout;
  const auto bmcs = Bmcs::create(config_.timing, {&host_}, last);
  return bmcs && bmcs.value()->read(host_.id).state == port::PowerState::on;
}

Result<void> HostOutlets::fence_by(const OutletSet& set, const BmcCheck& check,
                                   const std::filesystem::path& witnesses, Deadline until) const {
  BlockingOutlets outlets(config_.power_devices, set);
  const auto read_on = witnesses.parent_path() / ("fence-outlets-on-" + set.digest);
  const auto before = outlets.run(OutletAction::read, until);
  if (before.state == OutletState::on) {
    std::error_code ignored;
    std::filesystem::create_directories(read_on.parent_path(), ignored);
    std::ofstream(read_on) << set.name << '\n';
  } else if (!before.error.empty() || !is_recent(read_on)) {
    return failure(
        fence_agent::describe(before) +
        (before.error.empty() ? ", and prove something only after all have read on" : ""));
  }
  // Those of a power-off at the BMC stay: it may have hit one of them.
  if (!std::filesystem::exists(witnesses)) check.record_witnesses(host_.id, witnesses);
  return outlets.switch_to(OutletState::off, until);
}

Result<std::string> HostOutlets::fence(const BmcCheck& check,
                                       const std::filesystem::path& witnesses,
                                       Deadline until) const {
  std::string reasons;
  for (std::size_t i = 0; i < sets_.size(); ++i) {
    const auto& set = sets_[i];
    const auto own = share_of(until, sets_.size() - i);
    if (const auto off = fence_by(set, check, witnesses, own); !off) {
      add_reason(reasons, set, off.error().message);
      continue;
    }
    const bool contradicted = std::ranges::any_of(sets_, [&](const OutletSet& other) {
      if (&other == &set) return false;
      const auto state = BlockingOutlets(config_.power_devices, other)
                             .run(OutletAction::read, share_of(until, 4))
                             .state;
      return state == OutletState::on || state == OutletState::partly_on;
    });
    if (contradicted || bmc_reads_on(until)) {
      add_reason(reasons, set, "read off, but another of its power devices reads on");
      continue;
    }
    if (auto why = check.doubt_off(host_.id, witnesses, "outlet set " + set.name); !why.empty())
      return failure(std::move(why));
    return set.name;
  }
  return failure(reasons);
}

Result<void> HostOutlets::switch_on(Deadline until) const {
  std::string reasons;
  // The last may feed the device before it.
  for (std::size_t left = sets_.size(); left > 0; --left) {
    const auto& set = sets_[left - 1];
    BlockingOutlets outlets(config_.power_devices, set);
    const auto own = share_of(until, left);
    if (const auto on = outlets.switch_to(OutletState::on, own); !on)
      add_reason(reasons, set, on.error().message);
  }
  if (reasons.empty()) return success();
  return failure(reasons);
}

core::OutletAnswer HostOutlets::read(Deadline until) const {
  bool on = false;
  bool off = false;
  std::string reasons;
  for (std::size_t i = 0; i < sets_.size(); ++i) {
    const auto reading = BlockingOutlets(config_.power_devices, sets_[i])
                             .run(OutletAction::read, share_of(until, sets_.size() - i));
    on = on || reading.state == OutletState::on || reading.state == OutletState::partly_on;
    off = off || reading.state == OutletState::off;
    add_reason(reasons, sets_[i], fence_agent::describe(reading));
  }
  if (on == off) return {{}, OutletState::unknown, reasons};
  return {{}, on ? OutletState::on : OutletState::off, {}};
}

}  // namespace wardom::fencing
