// Processes that end in parts: the first thread is gone, and another one hangs in the storage.
#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <string>

#include "libha/base/proc/process.hpp"

using namespace wardom;

namespace {

const std::string kUuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa0";
const GuestId kGuest{*parse_bits(kUuid)};
const GuestId kOther{*parse_bits("4dea22b3-1d52-d8f3-2516-782e98ab3fa1")};

// As /proc shows process 77.
struct FakeProc {
  std::string path{std::filesystem::temp_directory_path() / "wardom-proc-XXXXXX"};
  FakeProc() { REQUIRE(::mkdtemp(path.data()) != nullptr); }
  ~FakeProc() { std::filesystem::remove_all(path); }
  void put(const std::string& file, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(path + "/77/" + file).parent_path());
    std::ofstream(path + "/77/" + file) << text;
  }
  void thread(const std::string& folder, char state, const std::string& command_line) const {
    std::string stat = "77 (qemu-system-x86) ";
    stat += state;
    for (int field = 4; field <= 22; ++field) stat += " 5";
    put(folder + "stat", stat + "\n");
    put(folder + "cmdline", command_line);
  }
};

std::string qemu_of(const std::string& uuid) {
  const std::string zero(1, '\0');
  return "/usr/bin/qemu-system-x86_64" + zero + "-uuid" + zero + uuid + zero + "-S" + zero;
}

}  // namespace

TEST_CASE("a_guest_has_gone_with_the_last_thread_of_its_qemu") {
  const FakeProc proc;
  CHECK(proc::left_of(kGuest, {}, proc.path).why.empty());
  proc.put("comm", "qemu-system-x86\n");
  proc.thread("", 'S', qemu_of(kUuid));
  proc.thread("task/77/", 'S', qemu_of(kUuid));
  CHECK_THAT(proc::left_of(kGuest, {}, proc.path).why,
             Catch::Contains("(process 77) is still there"));
  CHECK(proc::left_of(kOther, {}, proc.path).why.empty());

  // Killed: the process looks like a zombie.
  proc.thread("", 'Z', "");
  proc.thread("task/77/", 'Z', "");
  proc.thread("task/78/", 'D', qemu_of(kUuid));
  CHECK(proc::lives(77, proc.path));
  CHECK_THAT(proc::left_of(kGuest, {}, proc.path).why, Catch::Contains("hangs in the storage"));
  CHECK(proc::left_of(kOther, {}, proc.path).why.empty());

  // Its memory is given up already, and a file of its is still being closed.
  proc.thread("task/78/", 'D', "");
  CHECK_THAT(proc::left_of(kGuest, {}, proc.path).why, Catch::Contains("may be its"));
  CHECK_THAT(proc::left_of(kOther, {}, proc.path).why, Catch::Contains("may be its"));

  CHECK_FALSE(proc::left_of(kGuest, {}, proc.path).certain);
  CHECK(proc::left_of(kGuest, {{77, 5}}, proc.path).why.empty());  // known to be another's
  CHECK_FALSE(proc::left_of(kGuest, {{77, 4}}, proc.path).why.empty());

  proc.thread("task/78/", 'Z', "");
  CHECK_FALSE(proc::lives(77, proc.path));
  CHECK(proc::left_of(kGuest, {}, proc.path).why.empty());
}

TEST_CASE("a_process_without_a_command_line_that_is_no_qemu_is_nobodys") {
  const FakeProc proc;
  proc.put("comm", "kworker/0:1\n");
  proc.thread("", 'I', "");
  proc.thread("task/77/", 'I', "");
  CHECK(proc::left_of(kGuest, {}, proc.path).why.empty());
  CHECK(proc::left_of(kGuest, {}, proc.path + "/none").why != "");
}

TEST_CASE("a_process_is_exiting_only_when_each_of_its_threads_is") {
  const FakeProc proc;
  const GuestProcess qemu{77, 5, ""};
  const auto thread = [&](const std::string& folder, bool exiting) {
    std::string stat = "77 (qemu) R";
    for (int field = 4; field <= 22; ++field)
      stat += field != 9 ? " 5" : exiting ? " 4194372" : " 4194368";
    proc.put(folder + "stat", stat + "\n");
  };
  CHECK(proc::is_exiting(qemu, proc.path));
  proc.put("stat", "");
  CHECK_FALSE(proc::is_exiting(qemu, proc.path));
  thread("", false);
  thread("task/77/", false);
  thread("task/78/", false);
  CHECK_FALSE(proc::is_exiting(qemu, proc.path));
  CHECK(proc::is_exiting({77, 4, ""}, proc.path));
  thread("", true);
  thread("task/77/", true);
  CHECK_FALSE(proc::is_exiting(qemu, proc.path));
  thread("task/78/", true);
  CHECK(proc::is_exiting(qemu, proc.path));
}
