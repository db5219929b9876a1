// The [audit] table of wardom.toml.
#include <catch2/catch.hpp>

#include "test/unit/config/config_tables.hpp"

namespace wardom {

TEST_CASE("the_audit_trail_is_kept_for_six_months_at_least") {
  CHECK(with_table("").value().audit.keep_days == 400);
  CHECK(with_table("[audit]\nkeep_days = 184").value().audit.keep_days == 184);
  for (const char* table : {"[audit]\nkeep_days = 183", "[audit]\nkeep_days = 'long'"})
    CHECK_THAT(with_table(table).error().message, Catch::Contains("keep_days"));
}

}  // namespace wardom
