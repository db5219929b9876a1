// Ending a start without libvirt, against real processes that treat the pid file as libvirt's do.
#include "libha/base/proc/abort_start.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <catch2/catch.hpp>
#include <csignal>
#include <filesystem>
#include <fstream>

#include "libha/base/proc/process.hpp"

namespace wardom::contract {
namespace {

struct PidDir {
  std::string dir{"/tmp/wardom-abort-XXXXXX"};
  std::string file;
  GuestId guest;
  pid_t child{0};

  PidDir() {
    REQUIRE(::mkdtemp(dir.data()) != nullptr);
    file = dir + "/g1.pid";
    std::copy(dir.end() - 16, dir.end(), guest.bytes.begin());
  }
  ~PidDir() {
    if (child > 0) {
      ::kill(child, SIGKILL);
      ::waitpid(child, nullptr, 0);
    }
    std::filesystem::remove_all(dir);
  }

  // False: it could not get the pid file. Without a UUID it stops short of becoming QEMU.
  bool spawn(const std::string& uuid) {
    std::array<int, 2> ready{};
    REQUIRE(::pipe(ready.data()) == 0);
    child = ::fork();
    if (child == 0) {
      const int fd = ::open(file.c_str(), O_WRONLY | O_CREAT, 0644);
      if (fd < 0 || ::lockf(fd, F_TLOCK, 1) != 0) ::_exit(1);
      ::dup2(ready[1], STDOUT_FILENO);
      if (!uuid.empty())
        ::execl("/bin/sh", "sh", "-c", "echo; kill -STOP $$", "-uuid", uuid.c_str(), nullptr);
      if (::write(ready[1], "\n", 1) == 1) ::pause();
      ::_exit(1);
    }
    ::close(ready[1]);
    char byte = 0;
    const bool spawned = ::read(ready[0], &byte, 1) == 1;
    ::close(ready[0]);
    return spawned;
  }
  bool abort() const { return abort_meets_qemu().has_value(); }
  // nullopt: it has failed.
  std::optional<bool> abort_meets_qemu() const {
    const auto aborted = proc::abort_start(guest, "g1", dir);
    return aborted ? std::optional(aborted.value()) : std::nullopt;
  }
};

}  // namespace

TEST_CASE("abort_stops_a_late_spawn_until_the_hook_allows_a_new_start") {
  PidDir host;
  const bool has_ended = GENERATE(false, true);
  if (has_ended) std::ofstream(host.file) << "1";
  REQUIRE(host.abort_meets_qemu() == has_ended);
  CHECK(host.abort_meets_qemu() == false);
  CHECK_FALSE(host.spawn(to_uuid(host.guest)));
  proc::unblock_start("g1", host.dir);
  CHECK(host.spawn(to_uuid(host.guest)));
}

TEST_CASE("abort_kills_a_qemu_and_a_process_that_is_about_to_become_one") {
  PidDir host;
  REQUIRE(host.spawn(GENERATE(false, true) ? to_uuid(host.guest) : ""));
  REQUIRE(host.abort_meets_qemu() == true);
  CHECK(std::filesystem::is_directory(host.file));
  int status = 0;
  REQUIRE(::waitpid(std::exchange(host.child, 0), &status, 0) > 0);
  CHECK(WTERMSIG(status) == SIGKILL);
}

TEST_CASE("abort_kills_a_qemu_whose_pid_file_is_gone") {
  PidDir host;
  REQUIRE(host.spawn(to_uuid(host.guest)));
  std::filesystem::remove(host.file);
  REQUIRE(host.abort());
  CHECK_FALSE(proc::lives(host.child));
}

TEST_CASE("abort_spares_a_namesake") {
  PidDir host;
  REQUIRE(host.spawn("00000000-0000-4000-8000-000000000002"));
  REQUIRE(host.abort());
  CHECK(proc::lives(host.child));
  CHECK(std::filesystem::is_regular_file(host.file));
}

TEST_CASE("abort_fails_where_it_cannot_block") {
  const PidDir host;
  const auto aborted = proc::abort_start(host.guest, "g1", host.dir + "/missing");
  REQUIRE_FALSE(aborted);
  CHECK_THAT(aborted.error().message, Catch::Contains("missing/g1.pid cannot be blocked"));
}

}  // namespace wardom::contract
