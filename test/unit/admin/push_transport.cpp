// The transport on this host. test_scenarios_push has it over ssh.
#include <unistd.h>

#include <catch2/catch.hpp>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <string>
#include <vector>

#include "libha/admin/remote/shell.hpp"
#include "libha/admin/remote/transport.hpp"
#include "libha/base/proc/child.hpp"

using namespace wardom;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

const remote::Host kHere{"here", "", true};

}  // namespace

TEST_CASE("a_shell_makes_the_same_words_of_a_line") {
  std::vector<std::string> words{"printf", "[%s]"};
  std::string expected;
  for (const char* word : {"", "two words", "it's", "$HOME", "`id`", "a\nb", "*", "\\", "~", "#",
                           "a=b", ";", "\"", "\xff"}) {
    words.emplace_back(word);
    expected.append("[").append(word).append("]");
  }
  CHECK(proc::run_child({"sh", "-c", remote::shell_line(words)}, 60s).said == expected);
}

TEST_CASE("a_command_has_input_two_outputs_a_code_and_limits") {
  remote::Transport transport({});
  const auto ran = transport.run(kHere, {{"sh", "-c", "cat; echo wrong >&2; exit 7"}, "typed"});
  REQUIRE(ran);
  CHECK(ran.value().code == 7);
  CHECK(ran.value().out == "typed");
  CHECK(ran.value().err == "wrong\n");
  const auto error_of = [&](const remote::Command& command) {
    const auto output = transport.output_of(kHere, command);
    return output ? "" : output.error().message;
  };
  CHECK_THAT(error_of({{"false"}}), Contains("host here: `false` failed with exit code 1"));
  CHECK_THAT(error_of({{"wardom-no-such-program"}}), Contains("a program is missing"));
  CHECK_THAT(error_of({{"sleep", "60"}, "", 1s}), Contains("did not end within 1 s"));
  CHECK_THAT(error_of({{"seq", "100000"}, "", 60s, 10}), Contains("more than 10 bytes"));
}

TEST_CASE("a_file_is_put_as_a_whole_and_with_its_mode") {
  namespace fs = std::filesystem;
  std::string folder = "/tmp/wardom-transport-XXXXXX";
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  remote::Transport transport({});
  const auto path = folder + "/new folder/it's";
  CHECK_FALSE(transport.read_file(kHere, path).value().has_value());
  for (const auto& content : {std::string("a\0b\xff", 4), std::string()}) {
    REQUIRE(transport.put_file(kHere, path, content, 0600));
    CHECK(transport.read_file(kHere, path).value() == content);
  }
  CHECK(fs::status(path).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
  CHECK_FALSE(transport.put_file(kHere, folder + "/new folder", "over a folder", 0600));
  CHECK(std::distance(fs::directory_iterator(folder), {}) == 1);
  fs::remove_all(folder);
}
