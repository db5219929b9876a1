// Something that is wrong, or worth knowing, as `wardomctl status` lists it. It has no words: those
// are in libha/features/problems/catalogue/problems.toml, under its id.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::core {

struct ProblemId {
  std::string_view name;
  std::string_view variant;  // the catalogue's case; empty: the usual one
  friend bool operator==(const ProblemId&, const ProblemId&) = default;
};

// What a problem is about.
struct Subjects {
  std::vector<HostId> hosts{};
  std::vector<std::string> guests{};  // by name
  DomainId domain{};
  friend bool operator==(const Subjects&, const Subjects&) = default;
};
inline Subjects about(HostId host) { return {{host}}; }
inline Subjects about(DomainId domain) { return {{}, {}, domain}; }
inline Subjects about_guest(std::string name) { return {{}, {std::move(name)}}; }
inline Subjects about_guests(std::vector<std::string> names) { return {{}, std::move(names)}; }

// Words that another part of Wardom has composed or stored. Its "this host" and "here" get a name.
struct Phrase {
  std::string text;
  bool has_host_ids{true};  // and so does "host 3"
};

// Each is one word in a command.
struct Words {
  std::vector<std::string> words{};
};

// Chooses among the optional clauses of a sentence.
struct Flag {
  bool set;
};

// A value for the sentences. One that is empty, or a flag that is not set, counts as not given.
struct Argument {
  enum class Kind : std::uint8_t { verbatim, phrase, phrase_with_host_ids, hosts, set_flag, words };

  Argument(std::string_view its_name, std::string value) : name(its_name), text(std::move(value)) {}
  Argument(std::string_view its_name, Duration time) : Argument(its_name, wardom::to_text(time)) {}
  Argument(std::string_view its_name, std::integral auto number)
      : Argument(its_name, std::to_string(number)) {}
  Argument(std::string_view its_name, Phrase phrase)
      : name(its_name),
        kind(phrase.has_host_ids ? Kind::phrase_with_host_ids : Kind::phrase),
        text(std::move(phrase.text)) {}
  Argument(std::string_view its_name, std::vector<HostId> ids)
      : name(its_name), kind(Kind::hosts), hosts(std::move(ids)) {}
  Argument(std::string_view its_name, HostId host) : Argument(its_name, std::vector{host}) {}
  Argument(std::string_view its_name, Words list)
      : name(its_name), kind(Kind::words), words(std::move(list.words)) {}
  Argument(std::string_view its_name, Flag flag)
      : name(its_name), kind(flag.set ? Kind::set_flag : Kind::verbatim) {}

  std::string_view name;  // a literal
  Kind kind{Kind::verbatim};
  std::string text{};
  std::vector<HostId> hosts{};
  std::vector<std::string> words{};
  friend bool operator==(const Argument&, const Argument&) = default;
};

struct Problem {
  ProblemId id;
  Subjects about{};
  std::vector<Argument> arguments{};
  bool note{false};                // nothing is broken, whatever the id's usual severity
  std::vector<ProblemId> parts{};  // cases whose sentences make up its own
  friend bool operator==(const Problem&, const Problem&) = default;
};

// A step of a problem's remedy, with its arguments filled in.
struct RemedyCommand {
  std::string command{};  // for a shell
  std::string on{};       // a host; empty: any of the domain
  friend bool operator==(const RemedyCommand&, const RemedyCommand&) = default;
};

}  // namespace wardom::core

namespace wardom {

// "ID"_problem, or "ID/CASE"_problem.
constexpr core::ProblemId operator""_problem(const char* text, std::size_t size) {
  const std::string_view whole(text, size);
  const auto slash = std::min(whole.find('/'), size);
  return {whole.substr(0, slash), whole.substr(std::min(slash + 1, size))};
}

}  // namespace wardom
