#include "libha/features/health/bmc/ipmi_source.hpp"

#include <freeipmi/freeipmi.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "libha/adapters/power/ipmi/configured.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

// Empty: there is none. Looked for at each read, since the driver may be loaded later.
std::filesystem::path in_band_device(const std::filesystem::path& root) {
  std::error_code ignored;
  for (const char* name : {"dev/ipmi0", "dev/ipmi/0", "dev/ipmidev/0"})
    if (std::filesystem::exists(root / name, ignored)) return root / name;
  return {};
}

// Whether this session has taken the BMC's last one (IPMI 2.0, section 22.20).
bool takes_last_session(IpmiLink& link) {
  const auto info = link.ask(IPMI_NET_FN_APP_RQ, {IPMI_CMD_GET_SESSION_INFO, 0}, 3);
  if (!info) return false;
  const int possible = info->at(1) & 0x3F;
  return possible > 1 && (info->at(2) & 0x3F) >= possible;
}

OwnBmc::Trouble trouble_of(BmcFailure::Kind kind) {
  if (kind == BmcFailure::Kind::credentials) return OwnBmc::Trouble::credentials;
  return kind == BmcFailure::Kind::refused ? OwnBmc::Trouble::busy : OwnBmc::Trouble::silent;
}

}  // namespace

IpmiSource::IpmiSource(SourceOptions options)
    : options_(std::move(options)),
      initialised_(options_.bmc ? BmcSession::initialise() : Result<void>(success())),
      log_(options_.state_dir / "bmc-sel-position") {
  if (options_.bmc) lan_.emplace(*options_.bmc, options_);
}

core::Sample IpmiSource::read(Duration timeout) {
  core::Sample sample{.source = name()};
  Result<void> done = success();
  const auto device = in_band_device(options_.root);
  if (const auto session = device.empty() ? nullptr : BmcSession::open_in_band(device)) {
    IpmiLink link(*session, Clock::now() + timeout * 3 / 4, options_.stop);
    done = read_all(link, sample);
    if (!done) done = failure("IPMI at " + device.string() + ": " + done.error().message);
  } else if (lan_) {
    done = read_over_lan(*lan_, timeout, sample);
  } else if (!device.empty()) {
    done = failure(device.string() + " cannot be opened; let wardom-health read and write it");
  } else {
    return {.source = name(),
            .failure = "this host has no IPMI device, and wardom.toml names no BMC for it",
            .absent = true};
  }
  if (!done) return {.source = name(), .failure = done.error().message};
  finish_sample(sample);
  return sample;
}

Result<void> IpmiSource::read_over_lan(OwnBmc& bmc, Duration timeout, core::Sample& sample) {
  using std::chrono::milliseconds;
  if (!initialised_) return initialised_;
  if (options_.stop.stop_requested()) return failure(bmc.named("the read was stopped"));
  if (auto allowed = bmc.may_log_in(); !allowed) return allowed;
  const auto access = configured_bmc(bmc.config());
  if (!access) return failure(bmc.named(access.error().message));
  if (const auto flags = workaround_flags(access.value().workarounds); !flags)
    return failure(bmc.named(flags.error().message));

  // One request without an answer ends the read after this time, also a stopped one.
  const auto silence = milliseconds(std::clamp<std::int64_t>(whole_ms(timeout) / 4, 500, 3000));
  const auto deadline = Clock::now() + timeout * 3 / 4;
  BmcFailure why;
  const auto session = BmcSession::open(access.value(), {silence, silence / 4}, &cipher_, &why);
  if (!session) return failure(bmc.login_failed(trouble_of(why.kind), why.message));
  IpmiLink link(*session, deadline, options_.stop);
  if (takes_last_session(link))
    return failure(bmc.login_failed(
        OwnBmc::Trouble::busy,
        "it has one free session, which is left to fencing; close other IPMI clients, or load the "
        "kernel modules ipmi_si and ipmi_devintf so that no session is needed"));
  bmc.logged_in();
  const auto guid = link.is_silent() ? std::nullopt : session->system_guid(&why);
  if (!guid) return failure(bmc.named(link.is_silent() ? link.why_ended() : why.message));
  if (auto own = bmc.check_guid(*guid); !own) return own;
  if (const auto done = read_all(link, sample); !done)
    return failure(bmc.named(done.error().message));
  return success();
}

Result<void> IpmiSource::read_all(IpmiLink& link, core::Sample& sample) {
  if (auto done = sensors_.read(link, sample); !done) return done;
  log_.read(link, sensors_, sample);
  return success();
}

}  // namespace wardom::health_bmc
