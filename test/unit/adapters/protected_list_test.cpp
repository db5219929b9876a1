// The list of protected guests that the libvirt hook reads.
#include "libha/adapters/host/files/protected_list.hpp"

#include <catch2/catch.hpp>
#include <filesystem>

#include "libha/base/proc/process.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"

namespace wardom::daemon {
namespace {

struct ListFixture {
  const std::string first_uuid = "01000000-0000-0000-0000-000000000000";
  const std::string second_uuid = "02000000-0000-0000-0000-000000000000";
  const GuestId first{*parse_bits(first_uuid)};
  const GuestId second{*parse_bits(second_uuid)};
  needs_test::Storage storage;
  const std::string path = storage.local + "/protected";
  const std::string marker = storage.root + "/listed";
  ProtectedList list{path, marker};
};

}  // namespace

TEST_CASE_METHOD(ListFixture, "list_only_grows_while_the_volume_is_partly_unreadable") {
  CHECK_FALSE(list.write({second}, false));
  CHECK_FALSE(list.write({first}, false));
  CHECK(proc::read_file(path) == "wardom protected 1\n" + first_uuid + "\n" + second_uuid + "\n");
  CHECK_FALSE(std::filesystem::exists(marker));
  CHECK_FALSE(list.needs_rewrite(false));
  CHECK(list.needs_rewrite(true));

  CHECK_FALSE(list.write({first}, true));
  CHECK(proc::read_file(path) == "wardom protected 1\n" + first_uuid + "\n");
  CHECK(std::filesystem::exists(marker));
  CHECK_FALSE(list.needs_rewrite(true));
}

TEST_CASE_METHOD(ListFixture, "failed_write_of_the_list_is_reported_once_and_retried") {
  std::filesystem::remove(storage.local);
  CHECK_THAT(list.write({first}, true).value_or(""), Catch::StartsWith(path + ": cannot be"));
  CHECK_FALSE(list.write({first}, true));
  CHECK_FALSE(std::filesystem::exists(marker));
  CHECK(list.needs_rewrite(false));

  std::filesystem::create_directory(storage.local);
  CHECK_FALSE(list.write({first}, true));
  CHECK_FALSE(list.needs_rewrite(true));
}

}  // namespace wardom::daemon
