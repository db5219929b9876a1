// A TOML file as people write it: keys are asked for one by one, and every fault is reported with
// its place, its key and what to do. Any thread.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/config/config.hpp"
#include "libha/config/toml_library.hpp"
#include "libha/config/values.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/core/base/ocf_boolean.hpp"

namespace wardom::toml_text {

using Problems = std::vector<ConfigProblem>;

struct Place {
  unsigned line{0};
  unsigned column{0};
};

inline Place place_of(const toml::source_region& source) {
  return {source.begin.line, source.begin.column};
}

// A file's tables, or the one fault that keeps it from being read.
struct Document {
  toml::table root;
  std::optional<ConfigProblem> problem;
};

// "true" for a word such as yes; empty: it is no truth value.
inline std::string truth_spelling(std::string_view word) {
  const auto truth = ocf_boolean(input::lower_case(word));
  return !truth ? "" : *truth ? "true" : "false";
}

// For a line such as `pinned = yes`; empty: it is not of that form.
inline std::string respelled(std::string_view text, unsigned line) {
  for (; line > 1 && text.find('\n') != std::string_view::npos; --line)
    text.remove_prefix(text.find('\n') + 1);
  text = text.substr(0, text.find_first_of("#\n"));
  const auto equals = text.find('=');
  if (equals == std::string_view::npos) return {};
  const auto key = input::trim(text.substr(0, equals));
  const auto word = input::trim(text.substr(equals + 1));
  if (key.empty() || word.empty() || word == "true" || word == "false" ||
      word.find_first_of("\"'[]{}=\\ ") != std::string_view::npos ||
      word.find_first_not_of("0123456789") == std::string_view::npos)
    return {};
  const auto truth = truth_spelling(word);
  const auto quoted = "\"" + input::printable(word) + "\"";
  return "write " + input::printable(key) + " = " +
         (truth.empty() ? quoted : truth + ", or " + quoted + " if it is a text");
}

// `advice` ends the message of a syntax error.
inline Document parse_document(std::string_view bytes, const char* advice) {
  const auto source = input::toml_source(bytes);
  if (const auto& fault = source.fault)
    return {{}, ConfigProblem{fault->line, fault->column, "", fault->what}};
  auto parsed = toml::parse(source.text);
  if (parsed) return {std::move(parsed).table(), std::nullopt};
  const auto place = place_of(parsed.error().source());
  const auto what = input::printable(parsed.error().description());
  const auto spelling = respelled(source.text, place.line);
  return {{},
          ConfigProblem{place.line, place.column, "",
                        "this is not TOML: " + what + "; " +
                            (spelling.empty() ? advice : spelling)}};
}

inline const char* type_name(const toml::node& node) {
  switch (node.type()) {
    case toml::node_type::none:
      return "nothing";
    case toml::node_type::table:
      return "a table";
    case toml::node_type::array:
      return "a list";
    case toml::node_type::string:
      return "a string";
    case toml::node_type::integer:
      return "a bare number";
    case toml::node_type::floating_point:
      return "a bare number with a fraction";
    case toml::node_type::boolean:
      return "true or false";
    case toml::node_type::date:
      return "a date";
    case toml::node_type::time:
      return "a time";
    case toml::node_type::date_time:
      return "a date and time";
  }
  return "something else";
}

inline std::string in_quotes(std::string_view text) {
  return "\"" + input::printable(text) + "\"";
}

inline std::string joined(const std::vector<std::string>& words) {
  std::string text;
  constexpr std::size_t kMostWords = 64;
  for (std::size_t i = 0; i < std::min(words.size(), kMostWords); ++i)
    text += (text.empty() ? "" : ", ") + words[i];
  if (words.size() > kMostWords)
    text += " and " + std::to_string(words.size() - kMostWords) + " more";
  return text;
}

// One table of the file. Every key that is asked for counts as known; finish() reports the rest.
// A getter leaves its target untouched where the key is missing or wrong, so that reading goes on
// and later faults are found too.
class Section {
 public:
  // `absent`: the table itself is missing and reported, so that its keys are not missed as well.
  Section(const toml::table& table, std::string prefix, Problems& problems, bool absent = false)
      : table_(table), prefix_(std::move(prefix)), problems_(problems), absent_(absent) {}

  // nullptr: the key is missing.
  const toml::node* get(const char* key) {
    if (std::find(known_.begin(), known_.end(), key) == known_.end()) known_.emplace_back(key);
    return table_.get(key);
  }

  // The key's node, or a report that it is missing.
  const toml::node* need(const char* key, const char* example) {
    const auto* node = get(key);
    if (node == nullptr && !absent_)
      report(place_of(table_.source()), key,
             std::string("is missing; add ") + key + " = " + example);
    return node;
  }

  void report(Place place, std::string_view key, std::string what) {
    // More than are shown: they are found in another order than that of their lines.
    if (problems_.size() >= 100 * kMaxConfigProblems) return;
    problems_.push_back(
        {place.line, place.column, prefix_ + input::printable(key), std::move(what)});
  }
  void report(const toml::node& node, std::string_view key, std::string what) {
    report(place_of(node.source()), key, std::move(what));
  }

  std::optional<std::string> text(const toml::node* node, const char* key) {
    if (node == nullptr) return std::nullopt;
    if (const auto* value = node->as_string()) return value->get();
    report(*node, key, std::string("is ") + type_name(*node) + "; give a string in quotes");
    return std::nullopt;
  }

  std::optional<std::int64_t> number(const toml::node* node, const char* key, std::int64_t least,
                                     std::int64_t most) {
    if (node == nullptr) return std::nullopt;
    const auto range =
        "give a whole number from " + std::to_string(least) + " to " + std::to_string(most);
    const auto* value = node->as_integer();
    if (value == nullptr) {
      report(*node, key, std::string("is ") + type_name(*node) + "; " + range);
    } else if (value->get() < least || value->get() > most) {
      report(*node, key, "is " + std::to_string(value->get()) + "; " + range);
    } else {
      return value->get();
    }
    return std::nullopt;
  }

  void count(const char* key, unsigned least, unsigned most, unsigned& target) {
    if (const auto n = number(get(key), key, least, most)) target = static_cast<unsigned>(*n);
  }

  void duration(const char* key, Duration& target) { target = duration(key).value_or(target); }

  void duration(const char* key, Duration least, Duration most, Duration& target) {
    const auto value = duration(key);
    if (!value) return;
    if (*value >= least && *value <= most)
      target = *value;
    else
      report(*get(key), key,
             "is " + to_text(*value) + "; give " + to_text(least) + " to " + to_text(most));
  }

  std::optional<Duration> duration(const char* key) {
    const auto* node = get(key);
    if (node == nullptr) return std::nullopt;
    places_[prefix_ + key] = place_of(node->source());
    constexpr auto help = "write a string with a unit, such as \"100ms\", \"2s\" or \"1m\"";
    if (!node->is_string()) {
      const std::string is = node->is_number() ? "a bare number without a unit" : type_name(*node);
      report(*node, key, "is " + is + "; " + help);
    } else if (const auto value = parse_duration(node->as_string()->get())) {
      return value;
    } else {
      report(*node, key, "is " + in_quotes(node->as_string()->get()) + ", not a duration; " + help);
    }
    return std::nullopt;
  }

  void mebibytes(const char* key, std::uint64_t& target) {
    const auto* node = get(key);
    if (node == nullptr) return;
    constexpr auto help = "write a string with a unit, such as \"512MiB\" or \"2GiB\"";
    const auto* text = node->as_string();
    const auto value = text == nullptr ? std::nullopt : parse_mebibytes(text->get());
    if (value)
      target = *value;
    else if (text == nullptr)
      report(*node, key, std::string("is ") + type_name(*node) + "; " + help);
    else
      report(*node, key, "is " + in_quotes(text->get()) + ", no size; " + help);
  }

  void path(const toml::node* node, const char* key, std::filesystem::path& target) {
    const auto value = text(node, key);
    if (!value) return;
    if (!value->starts_with('/') || value->find('\0') != std::string::npos)
      report(*node, key, "is " + in_quotes(*value) + "; give an absolute path");
    else
      target = *value;
  }

  void name(const toml::node* node, const char* key, bool host_name, std::string& target) {
    const auto value = text(node, key);
    if (!value) return;
    if (is_name(*value, host_name)) {
      target = *value;
      return;
    }
    report(*node, key,
           "is " + in_quotes(*value) + "; give 1 to 64 of " +
               (host_name ? "A-Z a-z 0-9 . -" : "a-z 0-9 -") + ", with a letter or digit first");
  }

  void address(const toml::node* node, const char* key, std::string& target) {
    const auto value = text(node, key);
    if (!value) return;
    if (auto canonical = canonical_address(*value))
      target = std::move(*canonical);
    else
      report(*node, key, "is " + in_quotes(*value) + "; give an IPv4 or IPv6 address, not a name");
  }

  // Empty: missing, or reported.
  std::string http_url(const toml::node* node, const char* key) {
    const auto url = text(node, key);
    if (!url || is_http_url(*url)) return url.value_or("");
    report(*node, key,
           "is " + in_quotes(*url) + "; give a URL that begins with http:// or https://");
    return {};
  }

  // A list of strings; `each` gets every one with its node. false: no list is given.
  template <class Each>
  bool strings(const char* key, Each each) {
    const auto* node = get(key);
    if (node == nullptr) return false;
    const auto* list = node->as_array();
    if (list == nullptr) {
      const auto* one = node->as_string();
      report(*node, key,
             std::string("is ") + type_name(*node) + "; give a list of strings" +
                 (one == nullptr ? ""
                                 : std::string(": ") + key + " = [" + in_quotes(one->get()) + "]"));
      return false;
    }
    for (const auto& item : *list)
      if (const auto value = text(&item, key)) each(item, *value);
    return true;
  }

  // One of the given words; its position, or nullopt.
  std::optional<std::size_t> word(const char* key, const std::vector<std::string>& words) {
    const auto* node = get(key);
    const auto value = text(node, key);
    if (!value) return std::nullopt;
    const auto found = std::find(words.begin(), words.end(), *value);
    if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
    report(*node, key, "is " + in_quotes(*value) + "; give one of " + joined(words));
    return std::nullopt;
  }

  std::optional<bool> flag(const char* key) {
    const auto* node = get(key);
    if (node == nullptr) return std::nullopt;
    if (const auto* value = node->as_boolean()) return value->get();
    const auto truth = truth_spelling(node->value_or(std::string()));
    report(*node, key,
           std::string("is ") + type_name(*node) + "; give true or false" +
               (truth.empty() ? "" : std::string(": ") + key + " = " + truth));
    return std::nullopt;
  }

  // Reports every key that nobody asked for.
  void finish() {
    for (const auto& [key, node] : table_) {
      if (std::find(known_.begin(), known_.end(), key.str()) != known_.end()) continue;
      auto what = std::string("is not a key of Wardom; ");
      if (const auto near = nearest(key.str(), known_))
        what += "did you mean `" + prefix_ + *near + "`?";
      else
        what += "known here: " + joined(known_);
      report(place_of(key.source()), key.str(), std::move(what));
    }
  }

  bool absent() const { return absent_; }
  const std::string& prefix() const { return prefix_; }
  const std::map<std::string, Place>& places() const { return places_; }

 private:
  const toml::table& table_;
  std::string prefix_;
  Problems& problems_;
  bool absent_;
  std::vector<std::string> known_;
  std::map<std::string, Place> places_;  // of durations, for faults between several keys
};

// Values that may stand only once in the file, with the name of the first user.
class Once {
 public:
  explicit Once(const char* what) : what_(what) {}
  void claim(Section& section, const toml::node* node, const char* key, const std::string& value,
             const std::string& user) {
    if (node == nullptr || value.empty()) return;
    const auto [first, fresh] = users_.emplace(value, user);
    if (fresh) return;
    section.report(*node, key,
                   std::string(what_) + " " + value + " is already that of " + first->second +
                       "; each needs its own");
  }

 private:
  const char* what_;
  std::map<std::string, std::string> users_;
};

// Calls `read` for each [[key]].
template <class Read>
void each_table(Section& top, const char* key, Problems& problems, Read read,
                bool required = true) {
  const auto* node = top.get(key);
  if (node == nullptr && !required) return;
  const auto wanted = std::string("write one [[") + key + "]] for each " + key;
  const auto* list = node == nullptr ? nullptr : node->as_array();
  if (list == nullptr || list->empty()) {
    if (node == nullptr)
      top.report(Place{}, key, "is missing; " + wanted);
    else
      top.report(*node, key, std::string("is ") + type_name(*node) + "; " + wanted);
    return;
  }
  if (list->size() > kMaxHostId) {
    top.report(*node, key,
               "has " + std::to_string(list->size()) + " tables, and more than " +
                   std::to_string(kMaxHostId) + " are not read; a cluster has no more hosts");
    return;
  }
  std::size_t position = 0;
  for (const auto& item : *list) {
    ++position;
    const auto* table = item.as_table();
    if (table == nullptr) {
      top.report(item, key, std::string("has ") + type_name(item) + " in it; " + wanted);
      continue;
    }
    // Faults speak of the host by its name where it has one.
    auto label = table->get_as<std::string>("name") != nullptr
                     ? table->get_as<std::string>("name")->get()
                     : std::string();
    if (!is_name(label, true)) label = "#" + std::to_string(position);
    Section s(*table, std::string(key) + "." + label + ".", problems);
    read(s);
    s.finish();
  }
}

}  // namespace wardom::toml_text
