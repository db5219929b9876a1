#include "libha/core/model/balance_records.hpp"

namespace wardom::core {

const char* to_text(MoveResult result) {
  switch (result) {
    case MoveResult::under_way:
      return "under-way";
    case MoveResult::done:
      return "done";
    case MoveResult::failed:
      return "failed";
    case MoveResult::withdrawn:
      return "withdrawn";
  }
  return "?";
}

const char* to_text(BalanceHold hold) {
  switch (hold) {
    case BalanceHold::none:
      return "none";
    case BalanceHold::off:
      return "off";
    case BalanceHold::first_level:
      return "format-level";
    case BalanceHold::no_migration:
      return "no-migration";
    case BalanceHold::no_decider:
      return "no-decider";
    case BalanceHold::disarmed:
      return "disarmed";
    case BalanceHold::split:
      return "split";
    case BalanceHold::recovery:
      return "recovery";
    case BalanceHold::inquiry:
      return "inquiry";
    case BalanceHold::evacuation:
      return "evacuation";
    case BalanceHold::window:
      return "window";
    case BalanceHold::figures:
      return "figures";
  }
  return "?";
}

}  // namespace wardom::core
