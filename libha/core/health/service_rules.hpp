// Something that the host relies on and that can be slow, hang or die: libvirtd, corosync, the
// state volume.
#pragma once

#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class ServiceRules {
 public:
  void judge(const Part& service, Round& round);
  void clear() { *this = {}; }

 private:
  Counter restarts_{};
  Counter hangs_{};
  bool hung_{false};  // at the last reading
  Recent slow_{};
  FadingSum episodes_{};
};

}  // namespace wardom::core::judging
