#include "libha/admin/remote/transport.hpp"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <mutex>
#include <sstream>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "libha/admin/remote/failure.hpp"
#include "libha/admin/remote/shell.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::remote {
namespace {

using std::chrono::seconds;

constexpr int kNotFound = 127;
constexpr int kSshFailed = 255;
constexpr int kNoSuchFile = 44;
constexpr seconds kGrace{10};  // for the command's own timeout to end it first
constexpr seconds kQuestionTimeout{300};
constexpr std::size_t kMaxLoginNoiseBytes = 64 * 1024;

// The mark tells the command's output from a login script's, and that the command was started.
// 255 is left to ssh. Each script is one line, which any login shell passes on.
constexpr std::string_view kStartMark = "<wardom-remote>";
constexpr const char* kWrapper =
    R"(PATH=$PATH:/usr/sbin:/sbin; printf "<%s>" wardom-remote; timeout -k 5 "$@"; )"
    R"(code=$?; [ $code = 255 ] && code=254; exit $code)";
constexpr const char* kReadScript = R"([ -e "$1" ] || exit 44; exec cat -- "$1")";
// A connection that breaks looks like the end of the input, hence the length.
constexpr const char* kPutScript =
    R"sh(set -e; file=$(realpath -m -- "$1"); folder=$(dirname -- "$file"); umask 022; )sh"
    R"sh(mkdir -p -- "$folder"; new=$(mktemp -- "$file.XXXXXX"); )sh"
    R"sh(trap 'rm -f -- "$new"' EXIT; trap 'exit 1' HUP INT TERM; cat >"$new"; )sh"
    R"sh([ $(wc -c <"$new") = "$3" ] || { echo the content was cut short >&2; exit 1; }; )sh"
    R"sh(chmod "$2" "$new"; sync -- "$new"; mv -fT -- "$new" "$file"; sync -- "$folder")sh";

auto host_failure(const Host& host, const std::string& what) {
  return failure("host " + printable(host.name) + ": " + what);
}

std::vector<std::string> wrapped_words(const Command& command) {
  std::vector<std::string> words{"sh", "-c", kWrapper, "sh",
                                 std::to_string(command.timeout.count())};
  words.insert(words.end(), command.words.begin(), command.words.end());
  return words;
}

proc::Ran run_bounded(const std::vector<std::string>& argv, const Command& command, seconds more) {
  return proc::run_child(
      argv, command.timeout + kGrace + more, command.input,
      {.max_output = command.max_output + kMaxLoginNoiseBytes, .separate_errors = true});
}

bool started(const proc::Ran& ran) { return ran.said.contains(kStartMark); }

std::string program_of(const Command& command) {
  constexpr std::size_t kMaxWords = 3;
  const auto& words = command.words;
  const bool script = words.size() > 1 && words[1] == "-c";
  const auto shown = static_cast<std::ptrdiff_t>(std::min(script ? 1 : kMaxWords, words.size()));
  return "`" + printable(shell_line({words.begin(), words.begin() + shown})) + "`";
}

// Of a command that was started.
Result<Output> result_of(const Host& host, const Command& command, proc::Ran ran) {
  if (ran.timed_out || (ran.code == kTimedOut && !command.returns_any_code))
    return host_failure(host, program_of(command) + " did not end within " +
                                  std::to_string(command.timeout.count()) +
                                  " s; look at the host's load, storage and network");
  if (!ran.code || ran.code == kSshFailed)
    return host_failure(host, "the connection ended while " + program_of(command) + " ran (" +
                                  last_words(ran.errors) + "); check the host and its network");
  if (ran.code == kNotFound && !command.returns_any_code)
    return host_failure(
        host, "a program is missing (" + last_words(ran.errors) + "); install its package there");
  const bool cut = ran.said.size() >= command.max_output + kMaxLoginNoiseBytes;
  ran.said.erase(0, ran.said.find(kStartMark) + kStartMark.size());
  if (cut || ran.said.size() > command.max_output)
    return host_failure(host, program_of(command) + " printed more than " +
                                  std::to_string(command.max_output) +
                                  " bytes; run it there to see why");
  return Output{*ran.code, std::move(ran.said), std::move(ran.errors)};
}

}  // namespace

// The ssh master process of each host, by its socket in a private folder.
class Transport::Connections {
 public:
  struct Attempt {
    proc::Ran ran;
    std::string destination;
  };

  explicit Connections(const Options& options) : options_(options) {
    // Not $TMPDIR: a socket's path is short.
    std::string pattern = "/tmp/wardom-ssh.XXXXXX";
    if (::mkdtemp(pattern.data()) != nullptr) folder_ = pattern;
  }
  ~Connections() {
    std::error_code ignored;
    if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }
  Connections(const Connections&) = delete;
  Connections& operator=(const Connections&) = delete;

  // Goes on to the host's address if ssh knows that better than its name.
  Attempt attempt(const Host& host, const Command& command, bool may_ask) {
    if (host.local) return {run_bounded(wrapped_words(command), command, {}), host.name};
    const auto known = link_of(host);
    Attempt first{through_ssh(known, command, may_ask), known.destination};
    const auto cause = cause_of(first.ran.errors);
    if (started(first.ran) || may_ask || host.address.empty() ||
        known.destination == host.address ||
        (cause != Cause::unknown_name && cause != Cause::unknown_host_key))
      return first;
    Attempt second{through_ssh({host.address, known.socket}, command, false), host.address};
    if (!started(second.ran) && cause != Cause::unknown_name) return first;
    const std::lock_guard lock(mutex_);
    links_[host.name].destination = host.address;
    return second;
  }

  Result<Output> judge(const Host& host, const Command& command, Attempt attempt) const {
    auto& ran = attempt.ran;
    if (started(ran)) return result_of(host, command, std::move(ran));
    const auto why = std::generic_category().message(ran.start_error);
    if (host.local)
      return host_failure(
          host, "cannot start sh (" + (ran.start_error != 0 ? why : last_words(ran.errors)) + ")");
    if (ran.start_error != 0)
      return host_failure(
          host, "cannot start ssh on this host (" + why + "); install the OpenSSH client");
    if (ran.timed_out) ran.errors = "the login timed out";
    // A forced command or nologin(8) answers on standard output.
    return host_failure(host, failure_text(ran.errors.empty() ? ran.said : ran.errors,
                                           options_.user, attempt.destination));
  }

  std::vector<std::string> sockets() {
    const std::lock_guard lock(mutex_);
    std::vector<std::string> open;
    for (const auto& [name, link] : links_)
      if (::access(link.socket.c_str(), F_OK) == 0) open.push_back(link.socket);
    return open;
  }

 private:
  struct Link {
    std::string destination;
    std::string socket;  // empty: each command has a connection of its own
  };

  Link link_of(const Host& host) {
    const std::lock_guard lock(mutex_);
    const auto socket = folder_.empty() ? "" : folder_ + "/" + std::to_string(links_.size());
    return links_.try_emplace(host.name, Link{host.name, socket}).first->second;
  }

  proc::Ran through_ssh(const Link& link, const Command& command, bool may_ask) const {
    std::vector<std::string> argv{"ssh", "-T", "-x", "-a", "-l", options_.user};
    const auto set = [&argv](const std::string& option) {
      argv.insert(argv.end(), {"-o", option});
    };
    if (!options_.config_file.empty()) argv.insert(argv.end(), {"-F", options_.config_file});
    if (!may_ask) set("BatchMode=yes");
    set("ConnectTimeout=" + std::to_string(options_.connect_timeout_s));
    set("ServerAliveInterval=" + std::to_string(options_.connect_timeout_s));
    set("LogLevel=ERROR");  // causes, and no banner
    set("ClearAllForwardings=yes");
    set("RemoteCommand=none");
    if (!link.socket.empty()) {
      set("ControlMaster=auto");
      set("ControlPath=" + link.socket);
      // An idle master ends by itself, also if this process is killed. One that took a password
      // cannot be replaced without asking again.
      set(may_ask ? "ControlPersist=1h" : "ControlPersist=2m");
    }
    auto words = wrapped_words(command);
    if (options_.user != "root") words.insert(words.begin(), {"sudo", "-n", "--"});
    argv.insert(argv.end(), {"--", link.destination, shell_line(words)});
    return run_bounded(argv, command,
                       may_ask ? kQuestionTimeout : seconds(options_.connect_timeout_s));
  }

  const Options& options_;
  std::string folder_;
  std::mutex mutex_;
  std::map<std::string, Link> links_;
};

Transport::Transport(Options options)
    : options_(std::move(options)), connections_(std::make_unique<Connections>(options_)) {}

Transport::~Transport() {
  const auto sockets = connections_->sockets();
  for_each(sockets.size(), [&sockets](std::size_t at) {
    proc::run_child({"ssh", "-F", "none", "-S", sockets[at], "-O", "exit", "master"}, kGrace);
  });
}

std::vector<Result<void>> Transport::connect(const std::vector<Host>& hosts) {
  const Command user_id{{"id", "-u"}};
  std::vector<Connections::Attempt> attempts(hosts.size());
  for_each(hosts.size(), [&](std::size_t at) {
    attempts[at] = connections_->attempt(hosts[at], user_id, false);
  });
  std::vector<Result<void>> results;
  for (std::size_t at = 0; at < hosts.size(); ++at) {
    const auto cause = cause_of(attempts[at].ran.errors);
    if (options_.may_ask && !started(attempts[at].ran) &&
        (cause == Cause::unknown_host_key || cause == Cause::login_denied))
      attempts[at] = connections_->attempt(hosts[at], user_id, true);
    const auto output = connections_->judge(hosts[at], user_id, std::move(attempts[at]));
    if (!output)
      results.emplace_back(failure(output.error().message));
    else if (output.value().out != "0\n")
      results.emplace_back(
          host_failure(hosts[at], "commands do not run as root there; run wardomctl as root"));
    else
      results.emplace_back(success());
  }
  return results;
}

Result<Output> Transport::run(const Host& host, const Command& command) {
  return connections_->judge(host, command, connections_->attempt(host, command, false));
}

Result<std::string> Transport::output_of(const Host& host, const Command& command) {
  auto ran = run(host, command);
  if (!ran) return failure(ran.error().message);
  auto& [code, out, err] = ran.value();
  if (code == 0) return std::move(out);
  return host_failure(host, program_of(command) + " failed with exit code " + std::to_string(code) +
                                ": " + last_words(err.empty() ? out : err));
}

Result<std::optional<std::string>> Transport::read_file(const Host& host, const std::string& path) {
  auto ran = run(host, {{"sh", "-c", kReadScript, "sh", path}});
  if (!ran) return failure(ran.error().message);
  auto& [code, out, err] = ran.value();
  if (code == kNoSuchFile) return std::optional<std::string>();
  if (code != 0)
    return host_failure(host, "cannot read " + printable(path) + " (" + last_words(err) + ")");
  return std::optional(std::move(out));
}

Result<void> Transport::put_file(const Host& host, const std::string& path,
                                 const std::string& content, unsigned mode) {
  std::ostringstream octal;
  octal << std::oct << mode;
  const auto ran = run(
      host,
      {{"sh", "-c", kPutScript, "sh", path, octal.str(), std::to_string(content.size())}, content});
  if (!ran) return failure(ran.error().message);
  if (ran.value().code == 0) return success();
  return host_failure(host, "cannot write " + printable(path) + " (" + last_words(ran.value().err) +
                                "); check that its file system is writable and has room");
}

void Transport::for_each(std::size_t count, const std::function<void(std::size_t)>& work) const {
  std::atomic<std::size_t> next{0};
  const auto worker = [&] {
    for (auto at = next++; at < count; at = next++) work(at);
  };
  std::vector<std::jthread> others;
  while (others.size() + 1 < std::min<std::size_t>(count, options_.parallel))
    others.emplace_back(worker);
  worker();
}

std::vector<Result<Output>> Transport::run_on(const std::vector<Host>& hosts,
                                              const Command& command) {
  std::vector<Result<Output>> results(hosts.size(), Output{});
  for_each(hosts.size(), [&](std::size_t at) { results[at] = run(hosts[at], command); });
  return results;
}

bool at_terminal() { return ::isatty(STDIN_FILENO) == 1 && ::isatty(STDERR_FILENO) == 1; }

bool person_agrees(const std::string& warning) {
  std::cout.flush();
  std::cerr << warning << " Go ahead? [y/N] " << std::flush;
  std::string typed;
  std::getline(std::cin, typed);
  const auto answer = input::lower_case(input::trim(typed));
  return answer == "y" || answer == "yes";
}

}  // namespace wardom::remote
