#include "libha/admin/remote/failure.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "libha/base/text/join.hpp"
#include "libha/base/text/table.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::remote {
namespace {

// The first that occurs counts. OpenSSH does not translate its messages.
constexpr std::array<std::pair<std::string_view, Cause>, 18> kSigns{{
    {"HOST IDENTIFICATION HAS CHANGED", Cause::changed_host_key},
    {"REVOKED HOST KEY", Cause::changed_host_key},
    {"Host key verification failed", Cause::unknown_host_key},
    {"Could not resolve hostname", Cause::unknown_name},
    {"Permission denied (", Cause::login_denied},
    {"Too many authentication failures", Cause::login_denied},
    {"Connection refused", Cause::no_sshd},
    {"timed out", Cause::no_answer},
    {"not responding", Cause::no_answer},
    {"No route to host", Cause::no_answer},
    {"Network is unreachable", Cause::no_answer},
    {"Connection closed", Cause::closed},
    {"Connection reset", Cause::closed},
    {"closed by remote host", Cause::closed},
    {"Broken pipe", Cause::closed},
    {"sudo:", Cause::sudo_denied},
    {"sudoers", Cause::sudo_denied},
    {"is not allowed to execute", Cause::sudo_denied},
}};

}  // namespace

Cause cause_of(std::string_view errors) {
  for (const auto& [sign, cause] : kSigns)
    if (errors.contains(sign)) return cause;
  return Cause::other;
}

std::string last_words(std::string_view text) {
  constexpr std::size_t kMaxLines = 4;
  constexpr std::size_t kMaxLineBytes = 400;
  std::vector<std::string> lines;
  while (!text.empty() && lines.size() < kMaxLines) {
    const auto before = text.find_last_of("\r\n");
    const auto line = before == std::string_view::npos ? text : text.substr(before + 1);
    if (!line.empty()) lines.push_back(printable(first_bytes(line, kMaxLineBytes)));
    text = text.substr(0, before == std::string_view::npos ? 0 : before);
  }
  std::ranges::reverse(lines);
  return lines.empty() ? "no message" : joined(lines, " / ");
}

std::string failure_text(std::string_view errors, const std::string& user,
                         const std::string& destination) {
  const auto login = printable(user + "@" + destination);
  const auto said = " (" + last_words(errors) + "); ";
  switch (cause_of(errors)) {
    case Cause::unknown_name:
      return "ssh cannot resolve its name" + said + "add it to DNS, /etc/hosts or ~/.ssh/config";
    case Cause::unknown_host_key:
      return "ssh does not know its host key; run `ssh " + login +
             " true` once and compare the fingerprint, or add the key to known_hosts";
    case Cause::changed_host_key:
      return "its ssh host key differs from the known one, or is revoked; find out why, and only "
             "if the host was reinstalled run `ssh-keygen -R " +
             printable(destination) + "`";
    case Cause::login_denied:
      return "ssh may not log in as " + printable(user) + "; run `ssh-copy-id " + login +
             "`, load your key into the ssh agent, or choose another user with --ssh-user";
    case Cause::no_sshd:
      return "it refuses ssh connections" + said +
             "start its ssh server, or set its port in ~/.ssh/config";
    case Cause::no_answer:
      return "it does not answer ssh" + said + "check its power, its network and its firewall";
    case Cause::closed:
      return "its ssh connection was closed" + said + "see the log of its ssh server";
    case Cause::sudo_denied:
      return printable(user) + " cannot become root there" + said + "install sudo and allow `" +
             printable(user) + " ALL=(root) NOPASSWD: ALL`, or log in as root";
    case Cause::other:
      break;
  }
  return "ssh failed" + said + "try `ssh " + login + " true`";
}

}  // namespace wardom::remote
