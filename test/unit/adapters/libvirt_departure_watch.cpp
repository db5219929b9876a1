// A shell that waits for input stands for QEMU, and files of the test for libvirtd's.
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <catch2/catch.hpp>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <string>

#include "libha/adapters/libvirt/departure_watch.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::libvirt {
namespace {

constexpr const char* kUuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa0";

struct Source {
  std::string folder{std::filesystem::temp_directory_path() / "wardom-departure-XXXXXX"};
  GuestId guest{parse_bits(kUuid).value_or(Bits128{})};
  std::array<int, 2> input{};
  pid_t qemu{0};
  std::promise<void> told;
  std::future<void> departed{told.get_future()};

  Source() {
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    REQUIRE(::pipe(input.data()) == 0);
    qemu = ::fork();
    if (qemu == 0) {
      ::dup2(input[0], STDIN_FILENO);
      ::close(input[1]);
      ::execl("/bin/sh", "sh", "-c", "read line", "-uuid", kUuid, nullptr);
      ::_exit(1);
    }
    REQUIRE(qemu > 0);
    const auto command = "/proc/" + std::to_string(qemu) + "/cmdline";
    for (int tries = 0; tries < 3000; ++tries) {
      if (proc::guest_in(proc::read_file(command).value_or(""))) break;
      ::usleep(10'000);
    }
    std::ofstream(folder + "/g.pid") << qemu;
  }
  ~Source() {
    ::close(input[0]);
    ::close(input[1]);
    ::waitpid(qemu, nullptr, 0);
    std::filesystem::remove_all(folder);
  }
  Source(const Source&) = delete;
  Source& operator=(const Source&) = delete;

  DepartureWatch watch(const GuestId& id) {
    return {id, "g", folder, [this] { told.set_value(); }};
  }
  void enter(const std::string& phase, const std::string& metadata = "",
             const std::string& flags = "0x82b") const {
    std::ofstream(folder + "/g.xml.new")
        << "<domstatus pid='" << qemu << "'><job type='none' async='migration out' phase='" << phase
        << "' flags='" << flags << "'/><domain><metadata>" << metadata
        << "</metadata></domain></domstatus>";
    std::filesystem::rename(folder + "/g.xml.new", folder + "/g.xml");
  }
  bool is_told_within(std::chrono::milliseconds time) const {
    return departed.wait_for(time) == std::future_status::ready;
  }
};

constexpr std::chrono::milliseconds kQuiet{100};

}  // namespace

TEST_CASE_METHOD(Source, "a_guest_departs_when_libvirt_has_confirmed_and_its_qemu_exits") {
  const auto watching = watch(guest);
  enter("confirm3");
  CHECK_FALSE(is_told_within(kQuiet));
  ::kill(qemu, SIGKILL);
  CHECK(is_told_within(std::chrono::seconds{30}));
}

TEST_CASE_METHOD(Source, "a_qemu_that_dies_without_the_confirmation_has_not_departed") {
  const auto watching = watch(guest);
  enter(GENERATE("perform3", "perform3_done", "confirm3_cancelled"),
        "<job async='migration out' phase='confirm3'/>");
  ::kill(qemu, SIGKILL);
  CHECK_FALSE(is_told_within(kQuiet));
}

TEST_CASE_METHOD(Source, "a_job_that_was_begun_by_hand_is_no_departure") {
  const auto watching = watch(guest);
  enter("confirm3", "", GENERATE("0x101", "0x10b"));  // it arrives running
  ::kill(qemu, SIGKILL);
  CHECK_FALSE(is_told_within(kQuiet));
}

TEST_CASE_METHOD(Source, "a_pid_file_of_another_process_is_not_relied_on") {
  const auto watching = watch(GuestId{});
  enter("confirm3");
  ::kill(qemu, SIGKILL);
  CHECK_FALSE(is_told_within(kQuiet));
}

}  // namespace wardom::libvirt
