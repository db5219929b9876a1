// Texts as people are to read them on any host. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace wardom::daemon {

// Phrases that format level 1 stores or sends stay as they are there; this replaces them.
std::string reworded(std::string text);
// "this host" becomes `subject`, "here" becomes "on `speaker`". Not inside quotes or backticks.
std::string naming_hosts(std::string_view text, const std::string& subject,
                         const std::string& speaker);
// With "#" for the number of each time span: what stays the same while a problem lasts.
std::string without_durations(std::string_view text);
// "a, b, c", or the first `most` and how many more there are.
std::string some_names(const std::vector<std::string>& names, std::size_t most = 8);

}  // namespace wardom::daemon
