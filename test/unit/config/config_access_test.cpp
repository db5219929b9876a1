// [access] in wardom.toml.
#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "libha/config/config.hpp"

namespace {

wardom::Result<wardom::Config> with_access(const std::string& keys) {
  return wardom::parse_config(R"(
cluster = { name = "test" }
volume = { path = "/dev/null" }
domain = [{ name = "d1", id = 1 }]
host = [{ name = "n1", id = 1, domain = "d1", mgmt = "10.0.0.1", storage = "10.1.0.1" },
        { name = "n2", id = 2, domain = "d1", mgmt = "10.0.0.2", storage = "10.1.0.2" }]
[access]
)" + keys,
                              "test");
}

}  // namespace

TEST_CASE("access_keys_replace_the_default_groups_one_by_one") {
  using Groups = std::vector<std::string>;
  const auto config = with_access("viewers = ['noc', 'EXAMPLE\\domain users']\nadmins = []\n");
  REQUIRE(config);
  CHECK(config.value().access.viewers == Groups{"noc", "EXAMPLE\\domain users"});
  CHECK(config.value().access.operators == Groups{"wardom-operator"});
  CHECK(config.value().access.admins.empty());
}

TEST_CASE("wrong_access_keys_are_named") {
  std::string many;
  for (int i = 0; i < 33; ++i) many += "'g" + std::to_string(i) + "',";
  const auto keys = GENERATE_COPY(as<std::string>{}, "viewers = ['']", "viewers = ['a:b']",
                                  "viewers = [7]", "viewer = ['a']", "viewers = [" + many + "]");
  CAPTURE(keys);
  const auto config = with_access(keys);
  REQUIRE_FALSE(config);
  CHECK_THAT(config.error().message, Catch::Contains("access.viewer"));
}
