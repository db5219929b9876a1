// Writes readings into every tier, and forgets them. The caller holds a transaction.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/health/store/database.hpp"
#include "libha/features/health/store/frame.hpp"
#include "libha/features/health/store/readings.hpp"

namespace wardom::health_store {

// Of series and of guests, the `last_seen_s` in the file lags by up to this.
inline constexpr std::int64_t kLastSeenLagSeconds = kHourSeconds;

class SampleWriter {
 public:
  // Of series and of guests, `max_names` each are remembered: those that were seen last.
  SampleWriter(Database& database, std::int64_t max_names)
      : database_(database), max_names_(max_names) {}

  void write(const std::vector<Reading>& readings);

 private:
  struct Known {
    std::int64_t id{0};
    std::string label{};  // a series' unit, a guest's name
    std::int64_t last_seen_s{0};
    std::int64_t interval_ms{0};
  };
  struct Names {
    std::string table;
    std::string key_column;
    std::string label_column;
    std::map<std::string, Known> known{};
    bool grown{false};
  };

  std::int64_t id_of(Names& names, const std::string& key, const std::string& label,
                     const Reading& reading);
  void prune(Names& names, std::int64_t now_s);
  void write_frames(const Tier& tier, const std::map<std::int64_t, Frame>& frames);
  void count_time(const Tier& tier, const std::vector<Reading>& readings);

  Database& database_;
  std::int64_t max_names_;
  Names series_{"series", "name", "unit"};
  Names guests_{"guests", "uuid", "name"};
};

// For how long a tier has recorded what it holds.
std::int64_t recorded_ms(Database& database, const Tier& tier);
// Whether it would still hold its full time without its oldest block.
bool has_expired_block(Database& database, const Tier& tier);
// Removes a bounded piece of the block that was written longest ago. False: the tier is empty.
bool forget_oldest(Database& database, const Tier& tier);
// The name in the table `facts` of the time before which a tier has forgotten samples.
std::string forgotten_fact(const Tier& tier);

// Throws if the bytes are damaged.
Frame stored_frame(std::string_view bytes);

}  // namespace wardom::health_store
