#include "libha/core/model/balance.hpp"

namespace wardom::core {

const char* to_text(BalanceMode mode) {
  switch (mode) {
    case BalanceMode::off:
      return "off";
    case BalanceMode::advise:
      return "advise";
    case BalanceMode::act:
      return "act";
  }
  return "?";
}

const char* to_text(BalanceGoal goal) {
  switch (goal) {
    case BalanceGoal::spread:
      return "spread";
    case BalanceGoal::pack:
      return "pack";
  }
  return "?";
}

const char* to_text(BalanceReason reason) {
  switch (reason) {
    case BalanceReason::rule:
      return "rule";
    case BalanceReason::room:
      return "room";
    case BalanceReason::home:
      return "home";
    case BalanceReason::contention:
      return "contention";
    case BalanceReason::pack:
      return "pack";
  }
  return "?";
}

}  // namespace wardom::core
