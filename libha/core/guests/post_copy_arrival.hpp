// Judges a guest that arrives by post-copy, while its source's `committed` stands (decision 0047).
// libvirt runs it here before all of its memory has come, so it is held only once its source has
// yielded it and libvirt says that the job is over. Wardom never resumes such a guest.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/core/model/local_guest.hpp"

namespace wardom::core {

class PostCopyArrival {
 public:
  struct Finding {
    enum class Kind : std::uint8_t { waits, whole, lost };
    Kind kind{Kind::waits};
    std::string why{};  // it is lost
  };

  // The guest runs here, or has. A plain pause does not tell: a guest arrives in that state.
  static bool has_switched(const GuestSeen* seen) {
    return runs(seen) && (seen->running != Running::paused || seen->in_post_copy);
  }
  // `seen`: by a libvirt that answers. `switched`: the guest has run here. `yielded`: its source
  // has recorded that nothing of it is left there.
  Finding judge(const GuestSeen* seen, bool switched, bool yielded, Instant now);
  // While libvirt does not answer, no time counts.
  void suspend() { deadline_.reset(); }
  Instant next_deadline() const { return deadline_.value_or(Instant::never()); }

 private:
  bool had_qemu_{false};
  std::optional<Instant> deadline_;  // for the job's end here, after the yield
};

}  // namespace wardom::core
