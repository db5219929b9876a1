// The power adapters as wardomd composes them, driven by lines for the tests in redfish.py.
//
//   power_driver WARDOM.TOML
//   in:   ask HOST | off HOST UUID | on HOST UUID | release HOST
//   out:  identified HOST UUID | reading HOST on|off|unknown ERROR | sent HOST yes|no ERROR
#include <iostream>
#include <mutex>
#include <sstream>

#include "libha/adapters/power/host_power.hpp"
#include "libha/core/base/machine_guid.hpp"

using namespace wardom;

namespace {

void print(const char* event, HostId host, const std::string& rest) {
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  std::cout << event << ' ' << host.value << ' ' << rest << '\n' << std::flush;
}

port::PowerEvents printed_events() {
  return {[](const port::PowerReading& one) {
            const char* state = one.state == port::PowerState::on    ? "on "
                                : one.state == port::PowerState::off ? "off "
                                                                     : "unknown ";
            print("reading", one.host, state + one.error);
          },
          [](const port::PowerOffSent& one) {
            print("sent", one.host, (one.accepted ? "yes " : "no ") + one.error);
          },
          [](const port::BmcIdentified& one) {
            print("identified", one.host, to_uuid(core::smbios_order(one.guid)));
          }};
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  std::cin.tie(nullptr);
  const auto config = load_config(argv[1]);
  if (!config) {
    std::cerr << config.error().message << '\n';
    return 1;
  }
  const auto power = HostPower::create(config.value().timing, config.value().members(DomainId{1}),
                                       kNoHost, printed_events());
  if (!power) {
    std::cerr << power.error().message << '\n';
    return 1;
  }
  Ticket ticket;
  for (std::string line; std::getline(std::cin, line);) {
    std::string verb;
    std::string uuid;
    HostId host;
    std::istringstream(line) >> verb >> host.value >> uuid;
    const auto guid = core::smbios_order(parse_bits(uuid).value_or(Bits128{}));
    ticket = ticket.next();
    if (verb == "ask") power.value()->ask(ticket, host);
    if (verb == "release") power.value()->release(host);
    if (verb == "off") power.value()->power_off(ticket, host, guid);
    if (verb == "on") power.value()->power_on(ticket, host, guid);
  }
  return 0;
}
