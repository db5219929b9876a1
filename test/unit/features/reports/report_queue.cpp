#include <stdlib.h>

#include <boost/asio/thread_pool.hpp>
#include <catch2/catch.hpp>
#include <fstream>

#include "libha/features/reports/delivery/queue.hpp"
#include "report_samples.hpp"

using namespace wardom;
using namespace wardom::report;

namespace {

// One life of a daemon: all that it has written is in its files when it ends.
struct Life {
  explicit Life(const std::filesystem::path& folder)
      : queue(folder, writer, [this](const std::string& what) { faults += what; }) {}
  ~Life() { writer.join(); }
  std::string faults;
  boost::asio::thread_pool writer{1};
  Queue queue;
};

struct Folder {
  Folder() {
    std::string name = (std::filesystem::temp_directory_path() / "wardom-queue-XXXXXX").native();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    path = name;
  }
  ~Folder() { std::filesystem::remove_all(path); }
  std::filesystem::path path;
};

}  // namespace

TEST_CASE("queue_outlives_the_daemon_in_the_order_of_time") {
  const Folder folder;
  {
    Life life(folder.path / "pager");
    for (std::uint8_t i = 1; i <= 3; ++i) CHECK(life.queue.add(sample(i)));
    life.queue.pop();
    CHECK(life.queue.front() == sample(2));
  }
  Life life(folder.path / "pager");
  REQUIRE(life.queue.size() == 2);
  CHECK(life.queue.front() == sample(2));
  CHECK(life.queue.has(sample(3).id));
  CHECK_FALSE(life.queue.has(sample(1).id));
}

TEST_CASE("queue_passes_over_what_a_crash_has_torn") {
  const Folder folder;
  { Life(folder.path).queue.add(sample(1)); }
  const auto whole = std::filesystem::directory_iterator(folder.path)->path();
  std::ofstream(whole.native() + ".new") << to_json(sample(1)).substr(0, 50);
  std::ofstream(folder.path / "0000000000000001-aa") << "";
  Life life(folder.path);
  CHECK(life.queue.size() == 1);
  CHECK(std::distance(std::filesystem::directory_iterator(folder.path), {}) == 1);
}

TEST_CASE("queue_is_bounded") {
  const Folder folder;
  Life life(folder.path);
  auto report = sample(1);
  for (std::size_t i = 0; i < kMaxQueued; ++i) {
    report.id.bytes[8] = static_cast<std::uint8_t>(i);
    report.id.bytes[9] = static_cast<std::uint8_t>(i >> 8);
    REQUIRE(life.queue.add(report));
  }
  CHECK_FALSE(life.queue.add(sample(2)));
  CHECK(life.queue.size() == kMaxQueued);
}

TEST_CASE("queue_goes_on_in_memory_where_no_file_can_be_written") {
  Life life("/proc/nothing/here");
  CHECK(life.queue.add(sample(1)));
  life.writer.join();
  CHECK(life.queue.front() == sample(1));
  CHECK(life.faults.find("this report ends with the daemon") != std::string::npos);
}
