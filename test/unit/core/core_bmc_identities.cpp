#include <algorithm>
#include <catch2/catch.hpp>

#include "libha/core/base/host_text.hpp"
#include "libha/core/base/machine_guid.hpp"
#include "libha/core/detect/bmc_identities.hpp"

namespace wardom::core {
namespace {

using Found = BmcIdentity::State;

constexpr HostId kOne{1};
constexpr HostId kTwo{2};
constexpr auto kUuidOne = "00112233-4455-6677-8899-aabbccddeeff";
constexpr auto kUuidTwo = "4c4c4544-0030-3010-8043-b4c04f4e4d32";
constexpr auto kForeign = "9a1c0f52-7e3b-4d68-a5f4-0b1d2c3e4f50";

Bits128 guid(const char* text) { return parse_bits(text).value_or(Bits128{}); }

BmcIdentities two_hosts(const char* one = kUuidOne, const char* two = kUuidTwo) {
  BmcIdentities all;
  all.set_dmi(kOne, guid(one));
  all.set_dmi(kTwo, guid(two));
  return all;
}

}  // namespace

TEST_CASE("verify_a_bmc_in_every_byte_order", "[bmc]") {
  auto all = two_hosts();
  CHECK(all.of(kOne).state == Found::unread);
  all.set_reported(
      kOne, guid(GENERATE(as<const char*>{}, kUuidOne, "33221100-5544-7766-8899-aabbccddeeff",
                          "ffeeddcc-bbaa-9988-7766-554433221100",
                          "ffeeddcc-bbaa-9988-6677-445500112233")));
  CHECK(all.of(kOne).state == Found::verified);
}

TEST_CASE("disable_a_bmc_with_another_guid", "[bmc]") {
  auto all = two_hosts();
  all.set_reported(kOne, smbios_order(guid(kUuidTwo)));
  CHECK(all.of(kOne) == BmcIdentity{Found::mismatch, kTwo});
  CHECK_THAT(all.describe(kOne, host_text).what, Catch::Contains(kUuidOne) &&
                                                     Catch::Contains(kUuidTwo) &&
                                                     Catch::Contains("belongs to host 2"));
  all.set_reported(kOne, smbios_order(guid(kForeign)));
  CHECK(all.of(kOne) == BmcIdentity{Found::mismatch, kNoHost});
  CHECK_THAT(all.describe(kOne, host_text).remedy, Catch::Contains(kForeign));
}

TEST_CASE("disable_another_hosts_bmc_also_for_a_host_without_dmi", "[bmc]") {
  auto all = two_hosts("");
  all.set_reported(kOne, guid(kUuidTwo));
  CHECK(all.of(kOne) == BmcIdentity{Found::mismatch, kTwo});
}

TEST_CASE("take_placeholders_for_unknown", "[bmc]") {
  const auto* placeholder =
      GENERATE(as<const char*>{}, "00000000-0000-0000-0000-000000000000",
               "ffffffff-ffff-ffff-ffff-ffffffffffff", "03000200-0400-0500-0006-000700080009",
               "00020003-0004-0005-0006-000700080009");
  const auto pair = GENERATE(range(1, 4));  // a bit for the host, and one for its BMC
  auto all = two_hosts((pair & 1) != 0 ? placeholder : kUuidOne);
  all.set_reported(kOne, guid((pair & 2) != 0 ? placeholder : kUuidOne));
  CHECK(all.of(kOne) == BmcIdentity{Found::unknown, kNoHost});
}

TEST_CASE("take_duplicates_for_unknown", "[bmc]") {
  auto hosts = two_hosts(kUuidOne, kUuidOne);
  hosts.set_reported(kOne, guid(GENERATE(as<const char*>{}, kUuidOne, kForeign)));
  CHECK(hosts.of(kOne) == BmcIdentity{Found::unknown, kNoHost});
  auto bmcs = two_hosts();
  bmcs.set_reported(kOne, guid(kForeign));
  bmcs.set_reported(kTwo, guid(kForeign));
  CHECK(bmcs.of(kOne) == BmcIdentity{Found::unknown, kNoHost});
  CHECK_THAT(bmcs.describe(kOne, host_text).what, Catch::Contains("the BMC of host 2"));
}

TEST_CASE("never_switch_by_a_second_address_of_another_hosts_bmc", "[bmc]") {
  auto all = two_hosts();
  all.set_reported(kOne, guid(kUuidTwo));
  all.set_reported(kTwo, guid(kUuidTwo));
  CHECK(all.of(kOne).state == Found::unknown);
  CHECK_FALSE(all.of(kOne).may_switch());
  CHECK(all.of(kTwo).may_switch());
}

TEST_CASE("take_an_address_that_moved_for_no_duplicate", "[bmc]") {
  auto all = two_hosts();
  all.set_reported(kOne, guid(kUuidOne));
  all.set_reported(kTwo, guid(kUuidTwo));
  all.set_reported(kOne, guid(kUuidTwo));
  CHECK(all.of(kOne).disabled());
}

TEST_CASE("let_the_configured_guid_stand_in_for_the_dmi_uuid", "[bmc]") {
  auto all = two_hosts();
  all.set_configured(kOne, guid(kForeign));
  all.set_reported(kOne, smbios_order(guid(kForeign)));
  CHECK(all.of(kOne).state == Found::verified);
  all.set_reported(kOne, guid(GENERATE(as<const char*>{}, kUuidOne, "")));
  CHECK(all.of(kOne).disabled());
  all.set_configured(kOne, guid(kUuidTwo));
  all.set_reported(kOne, guid(kUuidTwo));
  CHECK(all.of(kOne) == BmcIdentity{Found::mismatch, kTwo});
}

}  // namespace wardom::core
