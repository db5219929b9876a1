// Builds a generated history of the host n1 through the real store, up to the present:
//
//   bench-health-history FOLDER DAYS SERIES GUESTS
//
// The last day has a reading every 10 s and a write every minute, as wardom-health has. Earlier
// days have two readings for each step that is kept of them, which fills the file alike. Every
// value varies. The host is off for a twentieth of the time, a third of the way in. wardomd's files
// are taken from FOLDER. Prints what the last day has cost, as JSON.
#include <chrono>
#include <cmath>
#include <ctime>
#include <fstream>
#include <iostream>
#include <random>
#include <string>

#include "libha/features/health/store/frame.hpp"
#include "libha/features/health/store/store.hpp"

namespace {

using namespace wardom;
using namespace wardom::health_store;

class GeneratedHost {
 public:
  GeneratedHost(int series, int guests) {
    for (int number = 1; number <= series; ++number)
      sensors_.parts.push_back({.component = core::Component::temperature,
                                .name = "Sensor " + std::to_string(number),
                                .measures = {{core::metric::kTemperature, 0}}});
    for (int number = 1; number <= guests; ++number) {
      const auto digits = std::to_string(number);
      loads_.guests.push_back(
          {GuestId{*parse_bits(std::string(32 - digits.size(), '0') + digits)}, "g" + digits});
    }
  }

  void read_into(Store& store, Moment now) {
    const double days = static_cast<double>(now.wall.ms) / 1000 / kDaySeconds;
    const double wave = std::sin(days * 2 * M_PI) + std::sin(days * 2 * M_PI / 365);
    for (auto& part : sensors_.parts) part.measures[0].value = 45 + 6 * wave + 3 * noise_(random_);
    for (auto& guest : loads_.guests)
      for (const auto& series : kGuestSeries)
        guest.*series.value = (2 + wave + noise_(random_)) * (series.unit == "B/s" ? 1e6 : 1);
    store.add(sensors_, now);
    store.add(loads_, now);
  }

 private:
  core::Sample sensors_{.source = "sensors"};
  core::Sample loads_{.source = "libvirt"};
  std::minstd_rand random_;
  std::uniform_real_distribution<double> noise_;
};

std::int64_t interval_at(std::int64_t age_s) {
  if (age_s <= kTiers[0].kept_s) return 10;
  for (const auto& tier : kTiers)
    if (age_s <= tier.kept_s + tier.block_s) return std::max<std::int64_t>(tier.step_s / 2, 10);
  return kDaySeconds / 2;
}

std::int64_t bytes_written() {
  std::ifstream counters("/proc/self/io");
  std::int64_t bytes = 0;
  for (std::string name; counters >> name >> bytes && name != "wchar:";) continue;
  return bytes;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 5) {
    std::cerr << "usage: bench-health-history FOLDER DAYS SERIES GUESTS\n";
    return 2;
  }
  const std::filesystem::path folder = argv[1];
  const auto length_s = std::stoll(argv[2]) * kDaySeconds;
  GeneratedHost host(std::stoi(argv[3]), std::stoi(argv[4]));
  Store store({.file = folder / "history.db",
               .recoveries = folder / "recoveries.jsonl",
               .migrations = folder / "migrations.jsonl",
               .host = "n1",
               .host_id = HostId{1}});
  const std::int64_t start_s = std::time(nullptr) - length_s;
  std::int64_t bytes_before = 0;
  std::clock_t cpu_before = 0;
  for (std::int64_t passed_s = 0; passed_s < length_s;) {
    const Moment now{{std::chrono::seconds{passed_s}}, {(start_s + passed_s) * 1000}};
    const bool last_day = length_s - passed_s <= kDaySeconds;
    if (last_day && cpu_before == 0) {
      bytes_before = bytes_written();
      cpu_before = std::clock();
    }
    const bool off = passed_s > length_s / 3 && passed_s < length_s / 3 + length_s / 20;
    if (!off) host.read_into(store, now);
    if (store.is_due() || (last_day && passed_s % 60 < 10)) store.write(now.wall);
    passed_s += interval_at(length_s - passed_s);
  }
  do {
    store.write({(start_s + length_s) * 1000});
  } while (store.is_due());
  if (const auto& trouble = store.trouble()) {
    std::cerr << trouble->what << "; " << trouble->remedy << "\n";
    return 1;
  }
  std::cout << R"({"bytes_written":)" << bytes_written() - bytes_before << R"(,"cpu_s":)"
            << static_cast<double>(std::clock() - cpu_before) / CLOCKS_PER_SEC << "}\n";
  return 0;
}
