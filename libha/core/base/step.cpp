#include "libha/core/base/step.hpp"

namespace wardom::core {

const char* to_text(Step step) {
  switch (step) {
    case Step::none:
      return "";
    case Step::last_sign:
      return "last-sign";
    case Step::suspect:
      return "suspect";
    case Step::fence:
      return "fence";
    case Step::power:
      return "power";
    case Step::power_off:
      return "power-off";
    case Step::held:
      return "held";
    case Step::confirm_dead:
      return "confirm-dead";
    case Step::verdict:
      return "verdict";
    case Step::failed:
      return "failed";
    case Step::parting:
      return "parting";
    case Step::stays:
      return "stays";
    case Step::yielded:
      return "yielded";
    case Step::waits:
      return "waits";
    case Step::unplaced:
      return "unplaced";
    case Step::given:
      return "given";
    case Step::assigned:
      return "assigned";
    case Step::withdrawn:
      return "withdrawn";
    case Step::claimed:
      return "claimed";
    case Step::starting:
      return "starting";
    case Step::locked:
      return "locked";
    case Step::timeout:
      return "timeout";
    case Step::stuck:
      return "stuck";
    case Step::aborted:
      return "aborted";
    case Step::refused:
      return "refused";
    case Step::running:
      return "running";
    case Step::finished:
      return "finished";
    case Step::guard_started:
      return "guard-started";
    case Step::planned:
      return "planned";
    case Step::hung:
      return "hung";
    case Step::storage_fence:
      return "storage-fence";
    case Step::storage_fenced:
      return "storage-fenced";
    case Step::unfenced:
      return "unfenced";
    case Step::locks_released:
      return "locks-released";
    case Step::locks_kept:
      return "locks-kept";
    case Step::guard_stopped:
      return "guard-stopped";
  }
  return "?";
}

}  // namespace wardom::core
