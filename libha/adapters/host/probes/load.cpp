#include "libha/adapters/host/probes/load.hpp"

#include <algorithm>
#include <fstream>
#include <string>
#include <thread>

namespace wardom::daemon {
namespace {

constexpr std::uint64_t kKibPerMib = 1024;

}  // namespace

std::uint32_t BusyShare::add(std::uint64_t busy, std::uint64_t total) {
  counts_.push_back({busy, total});
  if (counts_.size() > kKept) counts_.pop_front();
  const auto& oldest = counts_.front();
  if (total <= oldest.total) return 0;
  // Counters may fall a little: idle time is corrected afterwards (proc(5)).
  const auto since = busy - std::min(busy, oldest.busy);
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(1000, since * 1000 / (total - oldest.total)));
}

Load LoadSampler::sample() {
  Load load;
  load.cpus = std::max(1u, std::thread::hardware_concurrency());
  std::ifstream stat("/proc/stat");
  std::string word;
  stat >> word;  // "cpu", then user nice system idle iowait irq softirq steal (proc(5))
  std::uint64_t busy = 0;
  std::uint64_t total = 0;
  for (int column = 0; column < 8; ++column) {
    std::uint64_t ticks = 0;
    if (!(stat >> ticks)) break;
    total += ticks;
    if (column != 3 && column != 4) busy += ticks;
  }
  load.cpu_permille = cpu_.add(busy, total);
  std::ifstream memory("/proc/meminfo");
  std::uint64_t kib = 0;
  std::string unit;
  while (memory >> word >> kib >> unit) {
    if (word == "MemTotal:") load.memory_total_mib = kib / kKibPerMib;
    if (word == "MemAvailable:") {
      load.memory_free_mib = kib / kKibPerMib;
      break;
    }
  }
  return load;
}

}  // namespace wardom::daemon
