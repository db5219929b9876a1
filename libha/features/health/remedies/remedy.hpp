// One thing that wardom-health does itself, and what it is given to do it.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::health {

// A remedy's view of the rest of wardom-health. All of it may change during a step.
class RemedyContext {
 public:
  struct Heard {
    Guidance guidance;
    Instant at;
  };
  // nullopt: wardomd has not answered lately.
  virtual std::optional<Heard> heard() const = 0;
  virtual Instant now() const = 0;
  virtual WallTime wall_time() const = 0;
  // wardom-health ends: a step is to return soon.
  virtual const std::atomic<bool>& stopping() const = 0;
  virtual void add_action(std::string sentence) = 0;
  // Replaces all of this remedy's.
  virtual void set_troubles(std::vector<Trouble> troubles) = 0;

 protected:
  ~RemedyContext() = default;
};

class Remedy {
 public:
  Remedy() = default;
  Remedy(const Remedy&) = delete;
  Remedy& operator=(const Remedy&) = delete;
  Remedy(Remedy&&) = delete;
  Remedy& operator=(Remedy&&) = delete;
  virtual ~Remedy() = default;

  // After each guidance, and every few seconds. May block.
  virtual void step(RemedyContext& context) = 0;
};

}  // namespace wardom::health
