#include "libha/features/migration/preflight/migration_conditions.hpp"

#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <ctime>
#include <limits>
#include <memory>
#include <string_view>

#include "libha/base/proc/descriptor.hpp"

namespace wardom::daemon {
namespace {

constexpr Duration kConditionsInterval = std::chrono::seconds{10};
constexpr std::time_t kSecondsPerDay = 86'400;
constexpr std::time_t kDaysOfClockForecast = 8;

// Empty: no interface has it.
std::string interface_with_address(const std::string& address) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return {};
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> all(first, ::freeifaddrs);
  for (const auto* one = first; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr) continue;
    const socklen_t size =
        one->ifa_addr->sa_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(one->ifa_addr, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) !=
        0)
      continue;
    const std::string_view found(text.data());
    if (found.substr(0, found.find('%')) == address) return one->ifa_name;
  }
  return {};
}

std::chrono::seconds utc_offset_at(std::time_t time) {
  std::tm local{};
  return std::chrono::seconds{::localtime_r(&time, &local) == nullptr ? 0 : local.tm_gmtoff};
}

}  // namespace

std::uint32_t interface_rate_mib(const std::string& address) {
  const auto name = interface_with_address(address);
  const proc::Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (name.empty() || socket.get() < 0) return 0;
  ethtool_cmd settings{};
  settings.cmd = ETHTOOL_GSET;
  ifreq request{};
  name.copy(std::data(request.ifr_name), IFNAMSIZ - 1);
  request.ifr_data = reinterpret_cast<char*>(&settings);
  if (::ioctl(socket.get(), SIOCETHTOOL, &request) != 0) return 0;
  const std::uint64_t megabits = ethtool_cmd_speed(&settings);
  if (megabits == std::numeric_limits<std::uint32_t>::max()) return 0;  // SPEED_UNKNOWN
  return static_cast<std::uint32_t>((megabits * 1'000'000 / 8) >> 20);
}

core::LocalClock read_local_clock(WallTime now) {
  ::tzset();
  std::time_t before = now.ms / 1000;
  core::LocalClock clock{utc_offset_at(before)};
  const std::time_t last = before + kDaysOfClockForecast * kSecondsPerDay;
  while (before < last && utc_offset_at(before + kSecondsPerDay) == clock.utc_offset)
    before += kSecondsPerDay;
  if (before >= last) return clock;
  std::time_t after = before + kSecondsPerDay;
  while (after - before > 1) {
    const std::time_t middle = before + (after - before) / 2;
    (utc_offset_at(middle) == clock.utc_offset ? before : after) = middle;
  }
  clock.next_change = {WallTime{after * 1000}, utc_offset_at(after)};
  return clock;
}

bool MigrationConditionsWatch::due(Instant now) {
  if (now < next_) return false;
  next_ = now + kConditionsInterval;
  return true;
}

std::optional<core::MigrationConditions> MigrationConditionsWatch::read_changes(WallTime now) {
  const core::MigrationConditions found{
      {interface_rate_mib(mgmt_address_), interface_rate_mib(storage_address_)},
      read_local_clock(now)};
  if (std::exchange(told_, found) == found) return std::nullopt;
  return found;
}

}  // namespace wardom::daemon
