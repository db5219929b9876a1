#include "libha/admin/setup/dialogue.hpp"

#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "libha/admin/setup/explanations.hpp"
#include "libha/admin/setup/interruption.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::setup {
namespace {

class NoEcho {
 public:
  NoEcho() {
    ::tcgetattr(STDIN_FILENO, &before_);
    auto quiet = before_;
    quiet.c_lflag = (quiet.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
    ::tcsetattr(STDIN_FILENO, TCSANOW, &quiet);
  }
  ~NoEcho() { ::tcsetattr(STDIN_FILENO, TCSANOW, &before_); }
  NoEcho(const NoEcho&) = delete;
  NoEcho& operator=(const NoEcho&) = delete;

 private:
  termios before_{};
};

std::optional<std::string> prompted_line(const std::string& prompt) {
  constexpr int kLookForSignalMs = 100;
  constexpr std::size_t kMaxLineBytes = 4096;  // as a terminal's own limit
  if (!is_interrupted()) std::cerr << prompt << std::flush;
  std::string line;
  while (!is_interrupted()) {
    pollfd terminal{STDIN_FILENO, POLLIN, 0};
    if (::poll(&terminal, 1, kLookForSignalMs) <= 0) continue;
    char next = 0;
    if (::read(STDIN_FILENO, &next, 1) != 1) break;
    if (next == '\n') return line;
    if (line.size() < kMaxLineBytes) line += next;
  }
  std::cerr << "\n";
  return std::nullopt;
}

std::string prompt_of(const Question& question) {
  if (question.fallback.empty()) return question.prompt + ": ";
  return question.prompt + " [" + (question.secret ? "as before" : question.fallback) + "]: ";
}

}  // namespace

Accept one_of(std::vector<std::string> words, std::string& chosen) {
  return [words = std::move(words), &chosen](const std::string& answer) -> Result<void> {
    const auto is_meant = [typed = input::lower_case(answer)](const std::string& word) {
      return !typed.empty() && word.starts_with(typed);
    };
    if (std::ranges::count_if(words, is_meant) != 1) return failure("give one of " + joined(words));
    chosen = *std::ranges::find_if(words, is_meant);
    return success();
  };
}

void Dialogue::say(const std::string& line) const {
  if (has_person()) *out_ << line << "\n" << std::flush;
}

Outcome<void> Dialogue::settle(const Question& question, const Accept& accept) const {
  auto answer = question.given;
  if (!answer && !question.fallback.empty() && !(has_person() && question.offer_fallback))
    answer = question.fallback;
  for (bool typed = false;; typed = true) {
    if (answer) {
      const auto accepted = accept(*answer);
      if (accepted) return success();
      const auto shown = question.secret ? "" : input::printable(*answer);
      const auto reason = ": " + accepted.error().message;
      const auto of_flag = question.flag + (question.flag.ends_with('=') ? "" : " ") + shown;
      if (!has_person()) return stop(kUsage, of_flag + reason);
      say("  " + (!typed ? of_flag : question.secret ? "the password" : shown) + reason);
    } else if (!has_person()) {
      return stop(kUsage, question.flag +
                              " is missing, and there is nobody to ask for: " + question.prompt);
    }
    answer = read_(prompt_of(question), question.secret);
    if (!answer) return stop(kFailed, "the input has ended");
    if (input::trim(*answer) == "?") {
      const auto help = question.help.empty() ? explanation_of(question.flag) : question.help;
      say(wrapped(std::string(help), kHelpColumns));
      answer.reset();
      continue;
    }
    if (!question.secret) answer = std::string(input::trim(*answer));
    if (answer->empty()) answer = question.fallback;
    if (answer->empty()) answer.reset();
  }
}

Outcome<bool> Dialogue::agrees(const std::string& prompt, bool by_default,
                               std::string_view help) const {
  std::string word;
  const auto settled = settle(
      {.flag = "--yes", .prompt = prompt, .fallback = by_default ? "yes" : "no", .help = help},
      one_of({"yes", "no"}, word));
  if (!settled) return settled.as_failure();
  return boost::outcome_v2::success(word == "yes");
}

std::optional<std::string> read_from_terminal(const std::string& prompt, bool secret) {
  if (!secret) return prompted_line(prompt);
  const NoEcho quiet;
  return prompted_line(prompt);
}

}  // namespace wardom::setup
