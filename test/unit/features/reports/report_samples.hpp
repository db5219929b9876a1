#pragma once

#include "libha/features/reports/delivery/report.hpp"

namespace wardom::report {

inline Report sample(std::uint8_t number) {
  Report report;
  report.id.bytes = {number, 2, 3};
  report.at = WallTime{1'797'692'645'007 + number};
  report.event = "guest-restarted";
  report.severity = "notice";
  report.cluster = "lab";
  report.domain = "rack1";
  report.teller = "n2";
  report.host = "n2";
  report.guest = "wärter";
  report.guest_id = GuestId{{{4, 5}}};
  report.recovery = RecoveryId{{{6, 7}}};
  report.text = "runs here";
  return report;
}

}  // namespace wardom::report
