// This host's watchdog, judged without opening it: that would arm it.
#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {

CheckResult judge_watchdog(const Config::Watchdog& wanted, const WatchdogFacts& facts,
                           std::optional<bool> leased) {
  CheckResult result;
  if (!wanted.device) {
    result.warn("", "wardom.toml names no watchdog, so no silence proves a host dead",
                "set `device` under [watchdog], and run `wardomctl host measure-watchdog`");
    return result;
  }
  const auto device = wanted.device->string();
  if (!facts.device_error.empty())
    return failed(device, facts.device_error,
                  "load the watchdog's driver, or correct watchdog.device in wardom.toml");
  result.summary = device + (!leased   ? " is there"
                             : *leased ? " is armed"
                                       : " is ready, and not armed");
  if (wanted.lab) return result;
  // The keeper's descriptor is open in systemd too.
  if (facts.holder && leased == false && facts.holder->program != "wardom-keeper")
    result.fail(device, facts.holder->who, facts.holder->remedy);
  const std::string measure =
      "move this host's guests away, and run `wardomctl host measure-watchdog`, which RESETS it";
  if (!facts.measurement_error.message.empty())
    result.fail(device, "has no usable measurement: " + facts.measurement_error.cause(), measure,
                "watchdog-unmeasured"_problem);
  else if (facts.measurement.timeout > wanted.timeout)
    result.fail(device,
                "was measured with a timeout of " + wardom::to_text(facts.measurement.timeout) +
                    ", and watchdog.timeout is " + wardom::to_text(wanted.timeout),
                measure, "watchdog-unmeasured"_problem);
  else
    result.summary += "; W was measured as " + wardom::to_text(facts.measurement.worst);
  if (facts.may_sleep)
    result.fail("", "this machine can be put to sleep, which stops its watchdog",
                "run `systemctl mask sleep.target`");
  return result;
}

}  // namespace wardom::doctor
