// Small files that are replaced as a whole.
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <filesystem>
#include <string>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

using namespace wardom;

TEST_CASE("swapped_file_is_replaced_as_a_whole") {
  char folder[] = "/tmp/wardom-swap-XXXXXX";
  REQUIRE(::mkdtemp(folder) != nullptr);
  const auto path = std::string(folder) + "/window";
  for (const char* text : {"first, and long", "second", "", "and a fourth"}) {
    REQUIRE(proc::swap_file(path, text));
    CHECK(proc::read_file(path) == text);
  }
  CHECK_FALSE(proc::swap_file(folder, "a folder"));
  std::filesystem::remove_all(folder);
}

// In a child, whose mounts are its own.
TEST_CASE("swapped_file_finds_room_on_a_full_file_system") {
  if (::geteuid() != 0) {
    WARN("needs root");
    return;
  }
  char folder[] = "/tmp/wardom-full-XXXXXX";
  REQUIRE(::mkdtemp(folder) != nullptr);
  const std::string path = std::string(folder) + "/window";
  const pid_t child = ::fork();
  if (child == 0) {
    const bool mounted = ::unshare(CLONE_NEWNS) == 0 &&
                         ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                         ::mount("none", folder, "tmpfs", 0, "size=64k") == 0;
    if (!mounted || !proc::swap_file(path, "once")) ::_exit(2);
    const int fd = ::open((std::string(folder) + "/ballast").c_str(), O_WRONLY | O_CREAT, 0600);
    const std::string page(4096, 'x');
    while (::write(fd, page.data(), page.size()) > 0) continue;
    if (proc::replace_file(path, "replaced")) ::_exit(3);  // it is full
    for (const char* text : {"twice", "and again"})
      if (!proc::swap_file(path, text) || proc::read_file(path) != text) ::_exit(4);
    ::_exit(0);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(status == 0);
  std::filesystem::remove_all(folder);
}
