#include "libha/features/migration/preflight/link_look.hpp"

#include <algorithm>
#include <cstddef>

#include "libha/features/migration/preflight/exchange.hpp"

namespace wardom::preflight {
namespace {

using ProbeTime = std::chrono::duration<double>;

constexpr std::size_t kProbeBytes = 2U << 20U;
constexpr int kMostProbes = 6;
constexpr std::chrono::milliseconds kProbingTime{500};

// Of the quickest question but the first, which opens TCP's window.
ProbeTime time_of_probe(virConnectPtr conn) {
  using Clock = std::chrono::steady_clock;
  // libvirtd only compares it with the kinds of device that it knows.
  const std::string question(kProbeBytes, 'x');
  const auto until = Clock::now() + kProbingTime;
  auto best = ProbeTime::max();
  for (int i = 0; i < kMostProbes && (i < 3 || Clock::now() < until); ++i) {
    const auto began = Clock::now();
    virNodeNumOfDevices(conn, question.c_str(), 0);
    if (i > 0) best = std::min<ProbeTime>(best, Clock::now() - began);
  }
  return best;
}

}  // namespace

std::optional<std::uint64_t> probe_link_rate(const std::string& uri, const std::string& own_uri,
                                             std::chrono::milliseconds timeout) {
  ProbeTime there{};
  ProbeTime here{};
  if (exchange(uri, timeout, there, time_of_probe) ||
      exchange(own_uri, timeout, here, time_of_probe) || there < 1.5 * here)
    return std::nullopt;
  return static_cast<std::uint64_t>(kProbeBytes / (there - here).count());
}

}  // namespace wardom::preflight
