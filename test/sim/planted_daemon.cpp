// Of wardomd-planted, for `scripts/chaos --plant`: a file names the barrier that is gone.
#include <fstream>
#include <string>

#include "test/sim/barriers.hpp"

namespace wardom::sim {
namespace {

[[gnu::constructor]] void remove_named_barrier() {
  std::string name;
  std::ifstream("/etc/wardom/planted") >> name;
  const auto remove_if_named = [&](const char* named, Barrier barrier) {
    if (name == named) removed_barriers.set(static_cast<std::size_t>(barrier));
  };
  remove_if_named("pause", Barrier::pause_kept);
  remove_if_named("maintenance", Barrier::restart_is_allowed);
  remove_if_named("snapshot", Barrier::definition_recorded);
  remove_if_named("silence", Barrier::silence_named);
}

}  // namespace
}  // namespace wardom::sim
