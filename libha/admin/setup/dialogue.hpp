// Gets a value from a flag, a default or the person at the terminal, until it is a good one.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/admin/setup/options.hpp"
#include "libha/admin/setup/stop.hpp"

namespace wardom::setup {

struct Question {
  std::string flag;  // that answers it
  std::string prompt;
  Given given{};
  std::string fallback{};     // empty: there is no default
  bool offer_fallback{true};  // false: a good default is taken without a question
  bool secret{false};
  std::string_view help{};  // the answer to `?`; empty: that of the flag (explanations.hpp)
};

// Takes the answer, or says why it is wrong.
using Accept = std::function<Result<void>(const std::string& answer)>;
// Accepts one of the words, or a unique beginning of it, in any case.
Accept one_of(std::vector<std::string> words, std::string& chosen);

class Dialogue {
 public:
  // One line that the person types after the prompt. nullopt: the input has ended.
  using ReadLine =
      std::function<std::optional<std::string>(const std::string& prompt, bool secret)>;

  // `read` is empty where there is nobody to ask.
  Dialogue(ReadLine read, std::ostream& out) : read_(std::move(read)), out_(&out) {}

  [[nodiscard]] bool has_person() const { return static_cast<bool>(read_); }
  // To the person, if there is one.
  void say(const std::string& line) const;
  // Without a person, a missing or wrong value is a usage error that names the flag.
  [[nodiscard]] Outcome<void> settle(const Question& question, const Accept& accept) const;
  [[nodiscard]] Outcome<bool> agrees(const std::string& prompt, bool by_default,
                                     std::string_view help) const;

 private:
  ReadLine read_;
  std::ostream* out_;
};

// Reads standard input, which must be a terminal, and prompts on standard error. An interruption
// ends the input.
std::optional<std::string> read_from_terminal(const std::string& prompt, bool secret);

}  // namespace wardom::setup
