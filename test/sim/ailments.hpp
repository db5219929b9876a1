// wardom-health on every host, as wardomd sees it: reports of findings that a scenario sets or that
// are drawn at random, and the rules that hold whatever is reported.
#pragma once

#include <map>
#include <vector>

#include "libha/core/model/inputs.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

// `act`, with times that fit into a schedule.
core::HealthPolicy acting_health();

class Ailments {
 public:
  struct Collector {
    std::vector<core::Finding> findings{};
    std::map<GuestId, double> cpus{};  // of the guests that are not idle
    double other_cpus{0};              // of a guest that is not protected
    bool alive{true};
  };

  explicit Ailments(Domain& domain) : d_(domain) {}

  void begin_reporting();
  // Until a round's faults are healed; then every host is cleared.
  void begin_drawing();
  Collector& of(const Host& host);

  // HealthStopsNothing
  void check_note(const Host& host, const core::Note& note);
  // HealthRisksNothing
  void check_migration(const Host& host, const core::MigrationSpec& spec);
  // HealthDelaysNothing
  void check_decision(const Host& host, const Decision& decision);

 private:
  struct Written {
    Decision decision{};
    Time changed{0};  // in anything but its ruling on health
  };

  void report(Host& host);
  void draw(Host& host, Stream stream);

  Domain& d_;
  std::map<HostId, Collector> collectors_;
  std::map<HostId, Written> decisions_;
};

}  // namespace wardom::sim
