// Which changes of libvirt's files the keeper tells of. Real files.
#include <unistd.h>

#include <catch2/catch.hpp>
#include <fstream>

#include "agents/keeper/guest_files.hpp"

namespace wardom::keeper {

TEST_CASE("a_changed_guest_is_told_until_it_is_recorded") {
  namespace fs = std::filesystem;
  const auto root = fs::current_path() / ("guest-files-" + std::to_string(::getpid()));
  const GuestFiles::Paths paths{root / "baseline", root / "marker", root / "etc", root / "run"};
  const GuestId guest{{1}};
  auto clock = fs::file_time_type::clock::now();
  const auto write = [&](const std::string& folder, const std::string& source) {
    fs::create_directories(folder);
    std::ofstream(folder + "/g.xml")
        << "<domain type='kvm'><uuid>" << to_uuid(guest)
        << "</uuid><devices><disk type='file'><source " << source << "/></disk></devices></domain>";
    fs::last_write_time(folder + "/g.xml", clock += std::chrono::seconds{1});
  };
  write(paths.definitions, "file='/a'");
  write(paths.status, "file='/a' index='1'");
  GuestFiles files(paths);
  CHECK(files.compare().empty());
  write(paths.status, "file='/a' index='2'");
  CHECK(files.compare().empty());

  SECTION("a snapshot, and then a boot") {
    write(paths.status, "file='/overlay'");
    CHECK(files.compare().contains(guest));
    fs::remove_all(paths.status);
  }
  SECTION("an edit while no keeper runs") {
    fs::remove_all(paths.status);
    CHECK(files.compare().empty());
    write(paths.definitions, "file='/b'");
  }
  GuestFiles next(paths);
  CHECK(next.compare().contains(guest));
  CHECK(next.await_recording().contains(guest));
  CHECK_FALSE(next.await_recording().contains(GuestId{{2}}));
  fs::remove(paths.marker);
  CHECK(next.await_recording().empty());
  CHECK(next.compare().empty());
  fs::remove_all(root);
}

}  // namespace wardom::keeper
