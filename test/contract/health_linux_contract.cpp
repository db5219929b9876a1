// The real smartctl, and this machine's own /proc, /sys and /dev/kmsg, whatever hardware it has.
#include <unistd.h>

#include <algorithm>
#include <catch2/catch.hpp>
#include <filesystem>
#include <set>
#include <string>
#include <utility>

#include "test/unit/features/health/health_linux_fixture.hpp"

using namespace wardom;
using namespace wardom::health_linux;
using namespace wardom::health_linux::testing;

namespace {

constexpr const char* kSmartctl = "/usr/sbin/smartctl";

bool has_smartctl() {
  if (::access(kSmartctl, X_OK) == 0) return true;
  WARN("skipped: smartmontools is not installed");
  return false;
}

}  // namespace

TEST_CASE("every_file_of_this_kernel_is_understood") {
  for (const auto& source : fast_sources({})) {
    for (int round = 0; round < 2; ++round) {
      const auto sample = source->read(kAmple);
      CAPTURE(sample.source, sample.failure, sample.rejected);
      CHECK(sample.rejected.empty());
      // A container, or a user, may not read the kernel's log.
      if (sample.source != "kernel") CHECK((sample.absent || sample.failure.empty()));
      std::set<std::pair<core::Component, std::string>> names;
      for (const auto& part : sample.parts) {
        CHECK(names.emplace(part.component, part.name).second);
        for (const auto& measure : part.measures) CHECK(measure.value >= 0);
      }
      if (round == 0)
        for (const auto& event : sample.events) CHECK(event.old);
    }
  }
}

TEST_CASE("this_machine_has_a_load") {
  const auto source = source_called("load", {});
  auto sample = source->read(kAmple);
  CHECK(value_of(part_of(sample, "memory"), core::metric::kUsed) > 0);
  while (value_of(part_of(sample, "cpu"), core::metric::kUsed) == kNone)  // until the next tick
    sample = source->read(kAmple);
  CHECK(value_of(part_of(sample, "cpu"), core::metric::kUsed) <= 100);
}

TEST_CASE("root_file_system_is_essential_and_has_a_usage") {
  const auto sample = source_called("filesystem", {})->read(kAmple);
  if (std::ranges::count(sample.parts, "/", &core::Part::name) == 0) {
    WARN("skipped: the root file system is not on a drive");
    return;
  }
  const auto root = part_of(sample, "/");
  CHECK(root.condition == core::Condition::ok);
  CHECK(root.need == core::Need::essential);
  CHECK(value_of(root, core::metric::kUsed) > 0);
  CHECK(value_of(root, core::metric::kUsed) <= 100);
}

TEST_CASE("interface_with_a_link_address_is_essential") {
  const auto sample = source_called("network", {.link_addresses = {"127.0.0.1"}})->read(kAmple);
  const auto loopback = part_of(sample, "lo");
  CHECK(loopback.need == core::Need::essential);
  CHECK(loopback.condition == core::Condition::ok);
  CHECK(value_of(loopback, core::metric::kPackets) >= 0);
}

TEST_CASE("smartctl_scans_this_machine") {
  if (!has_smartctl()) return;
  const auto sample = drive_source({})->read(kAmple);
  INFO(sample.failure);
  CHECK((sample.absent || sample.failure.empty()));
  CHECK(sample.absent == sample.parts.empty());
}

TEST_CASE("smartctl_takes_the_arguments_for_each_kind_of_drive") {
  if (!has_smartctl()) return;
  const std::string type = GENERATE("sat", "scsi", "nvme");
  const Files host;
  // Only the scan is made up. smartctl checks its arguments before it opens the device.
  host.write("smartctl", "#!/bin/sh\n[ \"$1\" = --scan-open ] || exec " + std::string(kSmartctl) +
                             R"( "$@"
echo '{"devices":[{"name":")" +
                             host.root() + R"(/gone","type":")" + type + R"("}]}')");
  std::filesystem::permissions(host.place("smartctl"), std::filesystem::perms::owner_all);
  const auto sample = drive_source({.smartctl = host.place("smartctl")})->read(kAmple);
  CHECK(sample.parts.at(0).condition == core::Condition::unknown);
  CHECK_THAT(sample.rejected.at(0), Catch::Contains("Smartctl open device"));
}
