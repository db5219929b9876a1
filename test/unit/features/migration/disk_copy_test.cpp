// The files of a migration that copies storage, in a real folder, and what libvirt is asked for.
#include <libvirt/libvirt.h>
#include <unistd.h>

#include <algorithm>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "libha/adapters/libvirt/migration_overrides.hpp"
#include "libha/adapters/libvirt/migration_plan.hpp"
#include "libha/features/guests/disk_copy/image_store.hpp"
#include "libha/features/guests/disk_copy/survey.hpp"
#include "libha/features/guests/disk_copy/volumes.hpp"
#include "libha/features/guests/disks/left_images.hpp"

namespace wardom::disk_copy {
namespace {

namespace fs = std::filesystem;
using Catch::Contains;

template <class Value>
std::string error_of(const Result<Value>& result) {
  return result ? "" : result.error().message;
}

std::string guest_with(const std::string& disk) {
  return "<domain><name>g</name><devices>" + disk + "</devices></domain>";
}

struct ImageFolder {
  ImageFolder() { fs::create_directories(folder); }
  ~ImageFolder() { fs::remove_all(folder); }
  ImageFolder(const ImageFolder&) = delete;
  ImageFolder& operator=(const ImageFolder&) = delete;
  ImageFolder(ImageFolder&&) = delete;
  ImageFolder& operator=(ImageFolder&&) = delete;

  DiskImage image(const std::string& name) const {
    return {.target = "vdb", .path = folder / name, .space = 4096};
  }
  // `inside`: of the <disk>, besides its source.
  Result<DiskImage> describe(const std::string& content, const std::string& inside) const {
    std::ofstream(folder / "a") << content;
    fs::permissions(folder / "a", fs::perms::owner_all | fs::perms::group_read);
    const auto xml = guest_with("<disk type='file'><source file='" + image("a").path +
                                "'/><target dev='vdb'/>" + inside + "</disk>");
    return describe_image({}, guestxml::disk_sources(xml).value().at(0));
  }

  fs::path folder = fs::current_path() / ("disk-copy-" + std::to_string(::getpid()));
  CopyId copy{GuestId{{1}}, Generation{4}};
  ImageStore store{{},
                   folder / "notes",
                   {[](const DiskImage& one) -> Result<void> {
                      if (one.target == "broken") return failure("no");
                      std::ofstream(one.path) << "new";
                      return success();
                    },
                    [](const std::string& path) -> Result<void> {
                      fs::remove(path);
                      return success();
                    }}};
};

// A write within the same tick of the kernel's clock would leave the time as it is.
void write_later(const fs::path& path) {
  fs::last_write_time(path, fs::last_write_time(path) + std::chrono::seconds{1});
}

// A qcow2 header of version 3, with one byte set.
std::string qcow2_with(std::size_t at, char value) {
  std::string header("QFI\xfb\0\0\0\3", 8);
  header.resize(512);
  header[103] = 104;
  header[at] = value;
  return header;
}

}  // namespace

TEST_CASE_METHOD(ImageFolder, "nothing_is_created_if_one_path_exists") {
  SECTION("a file") { std::ofstream(folder / "b") << "data"; }
  SECTION("a dangling link") { fs::create_symlink("gone", folder / "b"); }
  CHECK_THAT(error_of(store.create(copy, {image("a"), image("b")})), Contains("/b exists there"));
  CHECK_FALSE(fs::exists(folder / "a"));
  CHECK(error_of(store.remove(copy)).empty());
  CHECK(fs::exists(fs::symlink_status(folder / "b")));
}

TEST_CASE_METHOD(ImageFolder, "removed_image_is_noticed_during_the_copy_and_after_it") {
  CHECK_FALSE(store.has_created_files(copy.guest));
  REQUIRE(error_of(store.create(copy, {image("a"), image("b")})).empty());
  CHECK(store.lost_files(copy).empty());
  const bool arrived = GENERATE(true, false);
  if (arrived) store.keep(copy);
  CHECK(store.has_created_files(copy.guest));
  SECTION("removed") { fs::remove(folder / "b"); }
  SECTION("replaced") {
    std::ofstream(folder / "other") << "data";
    fs::rename(folder / "other", folder / "b");
  }
  CHECK_FALSE(store.has_created_files(copy.guest));
  if (!arrived) CHECK(store.lost_files(copy) == std::vector{image("b").path});
}

TEST_CASE_METHOD(ImageFolder, "missing_folder_and_want_of_space_are_refused") {
  CHECK_THAT(error_of(store.check({image("nowhere/a")})), Contains("is missing there"));
  auto huge = image("a");
  huge.space = std::uint64_t{1} << 60U;
  CHECK_THAT(error_of(store.check({huge})), Contains("MiB free there"));
}

TEST_CASE_METHOD(ImageFolder, "only_what_was_created_is_removed") {
  auto broken = image("c");
  broken.target = "broken";
  CHECK_THAT(error_of(store.create(copy, {image("a b"), image("b"), broken})),
             Contains("/c cannot be created: no"));
  CHECK(store.copies() == std::vector{copy});
  CHECK(error_of(store.check({image("a b")}, {copy})).empty());
  std::ofstream(folder / "restored") << "a person's";
  fs::rename(folder / "restored", folder / "b");
  CHECK_FALSE(store.check({image("b")}, {copy}));
  CHECK(error_of(store.remove(copy)).empty());
  CHECK_FALSE(fs::exists(folder / "a b"));
  CHECK(fs::exists(folder / "b"));
  CHECK(store.copies().empty());
}

TEST_CASE_METHOD(ImageFolder, "kept_image_is_never_removed") {
  REQUIRE(store.create(copy, {image("a")}));
  store.keep(copy);
  CHECK(error_of(store.remove(copy)).empty());
  CHECK(fs::exists(folder / "a"));
}

TEST_CASE_METHOD(ImageFolder, "only_the_files_that_the_guest_has_left_are_stale") {
  using Paths = std::vector<std::string>;
  const LeftImages left(folder / "notes");
  for (const char* name : {"a b", "c", "unrelated"}) std::ofstream(folder / name) << "data";
  REQUIRE(left.note(copy.guest, Generation{3}, {image("a b"), image("c")}));
  write_later(folder / "c");  // by the guest, before it leaves
  CHECK(left.stale(copy.guest, Generation{2}).empty());
  CHECK(left.stale(copy.guest, Generation{3}) == Paths{folder / "a b", folder / "c"});
  SECTION("another file has the path") { fs::rename(folder / "unrelated", folder / "c"); }
  SECTION("another guest has written it") { write_later(folder / "c"); }
  CHECK(left.stale(copy.guest, Generation{3}) == Paths{folder / "a b"});
  CHECK(store.copies().empty());
}

TEST_CASE_METHOD(ImageFolder, "guest_does_not_return_while_its_stale_copy_is_hidden") {
  const LeftImages left(folder / "notes");
  fs::create_directory(folder / "data");
  std::ofstream(folder / "data/a") << "data";
  REQUIRE(left.note(copy.guest, Generation{3}, {image("data/a")}));
  const bool removed = GENERATE(true, false);
  if (removed) fs::remove(folder / "data/a");
  CHECK(left.stale(copy.guest, Generation{3}).empty() == removed);
  CHECK(error_of(left.check_return(copy.guest, {image("data/a")})).empty());
  fs::rename(folder / "data", folder / "unmounted");
  fs::create_directory(folder / "data");
  CHECK(left.stale(copy.guest, Generation{3}).empty());
  CHECK(error_of(left.check_return(copy.guest, {image("data/a")})).empty() == removed);
}

TEST_CASE_METHOD(ImageFolder, "images_in_which_nothing_has_arrived_are_not_booted") {
  const auto xml = guest_with("<disk><source file='" + image("a").path + "'/></disk>");
  REQUIRE(store.create(copy, {image("a"), image("b")}));
  store.keep(copy);
  CHECK_THAT(store.start_refusal(copy.guest, xml).value_or(""), Contains("nothing has arrived"));
  CHECK_FALSE(store.start_refusal(copy.guest, guest_with("")));
  SECTION("one is written") { write_later(folder / "b"); }
  SECTION("the guest has arrived with empty disks") { store.arrived(copy.guest); }
  CHECK_FALSE(store.start_refusal(copy.guest, xml));
}

TEST_CASE_METHOD(ImageFolder, "target_creates_only_the_guests_own_disks") {
  auto setuid = image("a");
  setuid.mode = 04755;
  for (const auto& odd : {setuid, image("a\nb"), image("notes/../a")})
    CHECK_THAT(error_of(store.create(copy, {odd})), Contains("is not allowed"));
  CHECK(fs::is_empty(folder));
  CHECK_THAT(error_of(store.create(copy, {image("a"), image("a")})), Contains("has appeared"));
  const auto defined = [&](const std::string& inside, const DiskImage& one) {
    const auto disk = "<disk><source file='" + image("a").path + "'/>" + inside + "</disk>";
    return check_defined(guest_with(disk), {one}).has_value();
  };
  CHECK(defined("<target dev='vdb'/>", image("a")));
  CHECK_FALSE(defined("<target dev='vdb'/>", image("b")));
  CHECK_FALSE(defined("<target dev='vdc'/>", image("a")));
  CHECK_FALSE(defined("<target dev='vdb'/><readonly/>", image("a")));
}

TEST_CASE("libvirt_that_names_no_host_is_not_taken_for_one") {
  CHECK(host_uuid_at("test:///default").empty());
}

TEST_CASE_METHOD(ImageFolder, "image_that_a_copy_would_change_is_refused") {
  const std::string qcow2 = "<driver type='qcow2'/>";
  const auto plain = describe(qcow2_with(200, 0), qcow2);
  REQUIRE(error_of(plain).empty());
  CHECK(plain.value().format == DiskImage::Format::qcow2);
  CHECK(plain.value().mode == 0740);
  CHECK(plain.value().uid == ::geteuid());
  CHECK(describe(qcow2_with(63, 1), "").value().format == DiskImage::Format::raw);
  CHECK_THAT(error_of(describe(qcow2_with(63, 1), qcow2)), Contains("internal snapshots"));
  CHECK_THAT(error_of(describe("", "<backingStore><source file='/b'/></backingStore>")),
             Contains("backing file"));
  CHECK_THAT(error_of(describe("", "<shareable/>")), Contains("another guest may write it"));
  CHECK_THAT(error_of(describe("", "<encryption format='luks'/>")), Contains("encrypted"));
  CHECK_THAT(error_of(describe("", "<driver type='vmdk'/>")), Contains("format vmdk"));
  CHECK_THAT(error_of(describe_image({}, {"vdb", "block", "/dev/sdb", "raw"})),
             Contains("is not a file"));
  CHECK_THAT(error_of(describe_image({}, {"vdb", "file", "/srv/a<b", "raw"})), Contains("rename"));
}

TEST_CASE("libvirt_copies_the_named_disks_alone") {
  core::MigrationSpec spec;
  const auto copies = [&] {
    const auto plan = libvirt::plan_migration(spec, {}, {}, {});
    std::vector<std::string> disks;
    for (const auto& [name, value] : plan.parameters)
      if (name == VIR_MIGRATE_PARAM_MIGRATE_DISKS) disks.push_back(std::get<std::string>(value));
    CHECK(((plan.flags & VIR_MIGRATE_NON_SHARED_DISK) != 0) == !disks.empty());
    return disks;
  };
  CHECK(copies().empty());
  spec.copy_images = {{.target = "vdb", .path = "/srv/b"}, {.target = "vdc", .path = "/srv/c"}};
  CHECK(copies() == std::vector<std::string>{"vdb", "vdc"});
  const auto disk = [](const std::string& path) {
    return guest_with("<disk><source file='" + path + "'/><target dev='vdb'/></disk>");
  };
  CHECK(libvirt::images_changed(disk("/srv/b"), {spec.copy_images[0]}).empty());
  CHECK_THAT(libvirt::images_changed(disk("/nfs/b"), {spec.copy_images[0]}),
             Contains("vdb is no longer /srv/b"));
}

TEST_CASE("resource_changes_the_way_and_does_not_weaken_it") {
  const libvirt::MigrationWay way{"qemu+tls://n2/system", "tcp://10.0.0.2", "n2"};
  CHECK(libvirt::overridden(way, {.data_port = 49200}).data_uri == "tcp://10.0.0.2:49200");
  const core::MigrationOverrides overrides{.uri = "qemu+tcp://n2/system", .data_uri = "tcp://m2"};
  CHECK(libvirt::overridden(way, overrides).uri == overrides.uri);
  CHECK(libvirt::overridden(way, overrides).data_uri == "tcp://m2");
  CHECK(libvirt::weakens_encryption(way, overrides));
  CHECK_FALSE(libvirt::weakens_encryption(way, {.uri = "qemu+ssh://n2/system"}));
}

}  // namespace wardom::disk_copy
