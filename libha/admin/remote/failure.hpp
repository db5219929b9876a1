// Why ssh or sudo did not start a command, by what they printed. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace wardom::remote {

enum class Cause : std::uint8_t {
  unknown_name,
  unknown_host_key,
  changed_host_key,
  login_denied,
  no_sshd,
  no_answer,
  closed,
  sudo_denied,
  other,
};

Cause cause_of(std::string_view errors);

// "CAUSE; REMEDY", for a login as `user` at `destination`.
std::string failure_text(std::string_view errors, const std::string& user,
                         const std::string& destination);

// The last lines of what a program printed, as one bounded line that is safe for a terminal.
std::string last_words(std::string_view text);

}  // namespace wardom::remote
