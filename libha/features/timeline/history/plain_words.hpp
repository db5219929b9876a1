// The texts of notes and steps in an administrator's words. Steps are stored and sent as released
// hosts wrote them, so they are reworded where they are shown. Pure.
#pragma once

#include <string>

namespace wardom::history {

// What is not known here stays as it is.
std::string in_plain_words(std::string text);
// The same, and without claims, yields, grants and incarnations.
std::string without_internal_terms(std::string text);

}  // namespace wardom::history
