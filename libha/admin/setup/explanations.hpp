// What each question of setup answers to `?`.
#pragma once

#include <string_view>

namespace wardom::setup {

// `flag`: the one that answers the question. Empty: there is no such question.
std::string_view explanation_of(std::string_view flag);

}  // namespace wardom::setup
