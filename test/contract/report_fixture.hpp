// What the tests of reports share: a folder, a receiver in a process of its own, and the ring.
#pragma once

#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "libha/features/reports/delivery/reporter.hpp"

namespace wardom::report {

namespace json = boost::json;
using std::chrono::milliseconds;

using Clock = std::chrono::steady_clock;

struct Folder {
  Folder() {
    std::string name = (std::filesystem::temp_directory_path() / "wardom-report-XXXXXX").native();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    path = name;
  }
  ~Folder() { std::filesystem::remove_all(path); }
  std::filesystem::path path;
};

template <class Holds>
bool eventually(Holds holds, milliseconds limit = std::chrono::seconds{20}) {
  const auto until = Clock::now() + limit;
  while (!holds()) {
    if (Clock::now() > until) return false;
    std::this_thread::sleep_for(milliseconds{5});
  }
  return true;
}

inline std::string text_of(const std::filesystem::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

// A server on loopback that writes its port into the first file that it is given, and what it gets
// into the second, as lines of JSON.
class Receiver {
 public:
  Receiver(const std::filesystem::path& folder, const char* python, const char* script,
           const std::vector<std::string>& more = {})
      : port_(folder / "port"), requests_(folder / "requests") {
    std::vector<std::string> words{python, script, port_.native(), requests_.native()};
    words.insert(words.end(), more.begin(), more.end());
    std::vector<char*> argv;
    for (auto& word : words) argv.push_back(word.data());
    argv.push_back(nullptr);
    REQUIRE(::posix_spawn(&pid_, argv[0], nullptr, nullptr, argv.data(), environ) == 0);
    REQUIRE(eventually([&] { return std::filesystem::exists(port_); }));
  }
  ~Receiver() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  std::string url(const std::string& path) const {
    return "http://127.0.0.1:" + text_of(port_) + path;
  }
  std::vector<json::object> requests() const {
    std::vector<json::object> all;
    std::ifstream file(requests_);
    for (std::string line; std::getline(file, line) && !file.eof();)
      all.push_back(json::parse(line).as_object());
    return all;
  }

 private:
  std::filesystem::path port_;
  std::filesystem::path requests_;
  pid_t pid_{0};
};

// The daemons' side of the ring: whoever says something holds locks of its own.
struct Ring {
  ~Ring() { thread.join(); }
  Hands hands(std::uint16_t host) {
    return {HostId{host},
            [this](const wire::RingMessage& message) {
              boost::asio::post(thread, [this, message] { carry(message); });
            },
            [this](core::Severity, const std::string& text) {
              const std::lock_guard lock(mutex);
              log += text + "\n";
            },
            [] { return WallTime{1'800'000'000'000}; }};
  }
  void carry(const wire::RingMessage& message) {
    if (const auto* ask = std::get_if<wire::ReportAsk>(&message))
      if (auto* to = members[ask->to.value]) to->on_ask(*ask);
    if (const auto* answer = std::get_if<wire::ReportAnswer>(&message))
      if (auto* to = members[answer->to.value]) to->on_answer(*answer);
  }
  void join(std::uint16_t host, Reporter& reporter) { members[host] = &reporter; }

  std::mutex mutex;
  std::string log;
  Reporter* members[4]{};
  boost::asio::thread_pool thread{1};
};

// Nothing more is carried: declared behind the members, so that they outlive what was said.
struct Silence {
  Ring& ring;
  ~Silence() { ring.thread.join(); }
};

inline Report report_of(std::uint8_t number) {
  Report report;
  report.id.bytes = {number, 1};
  report.at = WallTime{1'800'000'000'000 + number};
  report.event = "host-dead";
  report.severity = "warning";
  report.cluster = "lab";
  report.domain = "d1";
  report.teller = "n1";
  report.host = "n2";
  report.text = "dead, by power-off";
  return report;
}

}  // namespace wardom::report
