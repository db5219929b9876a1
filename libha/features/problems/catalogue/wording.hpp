// Texts as people are to read them on any host. Pure.
#pragma once

#include <string>
#include <string_view>

namespace wardom::catalogue {

// Phrases that format level 1 stores or sends stay as they are there; this replaces them.
std::string reworded(std::string text);
// "this host" becomes `subject`, "here" becomes "on `speaker`". Not inside quotes or backticks.
std::string naming_hosts(std::string_view text, const std::string& subject,
                         const std::string& speaker);
// With "#" for the number of each time span: what stays the same while a problem lasts.
std::string without_durations(std::string_view text);

}  // namespace wardom::catalogue
