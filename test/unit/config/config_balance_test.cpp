// The [balance] table of wardom.toml.
#include <catch2/catch.hpp>
#include <chrono>
#include <string>

#include "config_tables.hpp"

namespace wardom {

TEST_CASE("balancing_only_advises_unless_it_is_told_to_act") {
  CHECK(with_table("").value().balance.mode == core::BalanceMode::advise);
  const auto set = with_table(
                       "[balance]\nmode = 'act'\ngoal = 'pack'\neagerness = 5\ninterval = '10s'\n"
                       "rest = '2h'\nmax_migrations = 32")
                       .value()
                       .balance;
  CHECK(set.mode == core::BalanceMode::act);
  CHECK(set.goal == core::BalanceGoal::pack);
  CHECK(set.eagerness == 5);
  CHECK(set.interval == std::chrono::seconds{10});
  CHECK(set.rest == std::chrono::hours{2});
  CHECK(set.max_migrations == 32);
}

TEST_CASE("wrong_balance_key_is_named_with_what_to_give") {
  const auto [line, advice] = GENERATE(table<std::string, std::string>({
      {"mode = 'on'", "off, advise, act"},
      {"goal = 'even'", "spread, pack"},
      {"eagerness = 6", "1 to 5"},
      {"interval = '500ms'", "give 1s to"},
      {"rest = '0s'", "balance.rest"},
      {"max_migrations = 0", "1 to 32"},
      {"eagernes = 1", "did you mean `balance.eagerness`"},
  }));
  CHECK_THAT(with_table("[balance]\n" + line).error().message, Catch::Contains(advice));
}

}  // namespace wardom
