// The [health] table of wardom.toml.
#include <catch2/catch.hpp>
#include <chrono>
#include <string>

#include "config_tables.hpp"

namespace wardom {

TEST_CASE("health_only_advises_unless_it_is_told_to_act") {
  const auto unset = with_table("").value().health;
  CHECK(unset.mode == core::HealthMode::advise);
  CHECK_FALSE(unset.given);
  const auto set =
      with_table("[health]\nmode = 'act'\nprobation = '2h'\nignore = ['Fan 7']").value().health;
  CHECK(set.mode == core::HealthMode::act);
  CHECK(set.given);
  CHECK(set.probation == std::chrono::hours{2});
  CHECK(set.ignore == std::vector<std::string>{"Fan 7"});
}

TEST_CASE("wrong_health_key_is_named_with_what_to_give") {
  const auto [line, advice] = GENERATE(table<std::string, std::string>({
      {"mode = 'on'", "off, advise, act"},
      {"interval = '0s'", "give 100ms to 5m"},
      {"probation = '7d'", "health.probation"},
      {"history_size = '1MiB'", "at least \"16MiB\""},
      {"ignore = ['']", "a part's name"},
      {"intervall = '1s'", "did you mean `health.interval`"},
  }));
  CHECK_THAT(with_table("[health]\n" + line).error().message, Catch::Contains(advice));
}

}  // namespace wardom
