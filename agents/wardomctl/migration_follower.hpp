// Waits for one migration in the foreground: shows its progress on standard error, and cancels it
// at Ctrl-C.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <string>

#include "libha/control/client/client.hpp"
#include "libha/control/client/migration_requests.hpp"

namespace wardom::ctl {

// wardomd answers within this time, with how things stand if the migration goes on.
using control::kLongestMigrationWait;
// What is under way when the time is over has to be called off first.
inline constexpr std::chrono::seconds kMigrationAnswerMargin{20};
inline constexpr std::chrono::seconds kCancelAnswerTimeout{55};

// From now on a Ctrl-C cancels the migration that is followed, and does not end the program.
void count_interrupts();

// Sends `request`, an api::MigrateRequest, with an id of its own, and returns wardomd's last
// answer. After a Ctrl-C no further migration is begun, and a second one ends the wait.
control::Answer follow_migration(const std::string& socket, boost::json::object request);
// The same for a move of the plan that wardomd carries out, after count_interrupts(). A Ctrl-C also
// stops that plan.
control::Answer follow_move(const std::string& socket, const std::string& guest,
                            const std::string& id);

}  // namespace wardom::ctl
