#include "libha/features/problems/catalogue/speaker.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/host_names.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/features/problems/catalogue/wording.hpp"

namespace wardom::catalogue {
namespace {

// Where the brace at the start of `text` closes.
std::size_t end_of_braces(std::string_view text) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    depth += static_cast<int>(text[at] == '{') - static_cast<int>(text[at] == '}');
    if (depth == 0) return at;
  }
  return text.size() - 1;
}

class Sentences {
 public:
  Sentences(const Speaker& speaker, const core::Problem& problem, const wire::ShownProblem& shown)
      : speaker_(speaker), problem_(problem), shown_(shown) {}

  [[nodiscard]] std::string text_of(const Wording& wording, std::string Wording::* field) {
    std::vector<std::string> parts;
    parts_ = {};
    for (const auto id : problem_.parts) {
      auto part = fill(speaker_.words->wording(id).*field, false);
      parts.push_back(std::exchange(part.text, {}));
      parts_.append(std::move(part));
    }
    parts_.text = joined(parts, "; ");
    auto filled = fill(wording.*field, false);
    commands_ = std::move(filled.commands);
    return input::as_utf8(filled.text);
  }
  // Of the last text.
  [[nodiscard]] const std::vector<core::RemedyCommand>& commands() const { return commands_; }

 private:
  using Kind = core::Argument::Kind;
  struct Filled {
    std::string text{};
    bool complete{true};  // every argument was given
    std::vector<core::RemedyCommand> commands{};

    void append(Filled more) {
      text += more.text;
      std::ranges::move(more.commands, std::back_inserter(commands));
    }
  };

  // `in_command`: a name has to be one word for a shell.
  // NOLINTNEXTLINE(misc-no-recursion): as deep as the catalogue nests its braces
  [[nodiscard]] Filled fill(std::string_view pattern, bool in_command) const {
    Filled filled;
    while (!pattern.empty()) {
      const auto length = pattern.front() == '{' ? end_of_braces(pattern) + 1 : 1;
      if (length == 1) {
        in_command = in_command != (pattern.front() == '`');
        filled.text += pattern.front();
      } else if (pattern[1] == '?') {
        if (auto part = fill(pattern.substr(2, length - 3), in_command); part.complete)
          filled.append(std::move(part));
      } else {
        const auto inner = pattern.substr(1, length - 2);
        auto value =
            inner.starts_with("$ ") ? command(inner.substr(2)) : value_of(inner, in_command);
        filled.complete = filled.complete && value.complete;
        filled.append(std::move(value));
      }
      pattern.remove_prefix(length);
    }
    return filled;
  }

  // NOLINTNEXTLINE(misc-no-recursion): see fill()
  [[nodiscard]] Filled command(std::string_view pattern) const {
    const auto at = std::min(pattern.rfind(" @"), pattern.size());
    auto filled = fill(pattern.substr(0, at), true);
    const auto line = input::as_utf8(filled.text);
    auto hosts =
        at == pattern.size() ? std::vector<std::string>{} : words_of(pattern.substr(at + 2));
    filled.text = "`" + line + "`" + (hosts.empty() ? "" : " on " + some_names(hosts));
    if (hosts.empty()) hosts.emplace_back();
    if (filled.complete)
      for (auto& host : hosts) filled.commands.push_back({line, std::move(host)});
    return filled;
  }

  // A flag that is set has an empty text.
  [[nodiscard]] Filled value_of(std::string_view name, bool in_command) const {
    if (name == "parts") return {parts_.text, !parts_.text.empty(), parts_.commands};
    if (name == "no_parts") return {"", problem_.parts.empty()};
    const auto* given = find_argument(name);
    if (given != nullptr && given->kind == Kind::set_flag) return {};
    auto text = given == nullptr ? subject(name) : argument(*given);
    if (in_command && !text.empty()) {
      auto words = words_of(name);
      if (name != "guests" && (given == nullptr || given->kind != Kind::words)) words.resize(1);
      for (auto& word : words) word = shell_word(word);
      text = joined(words, " ");
    }
    return {text, !text.empty()};
  }

  [[nodiscard]] const core::Argument* find_argument(std::string_view name) const {
    const auto given = std::ranges::find(problem_.arguments, name, &core::Argument::name);
    return given == problem_.arguments.end() ? nullptr : &*given;
  }

  // Each name by itself, of a subject or an argument that is a list.
  [[nodiscard]] std::vector<std::string> words_of(std::string_view name) const {
    if (const auto* given = find_argument(name))
      return given->kind == Kind::hosts   ? host_names(given->hosts)
             : given->kind == Kind::words ? given->words
                                          : std::vector{argument(*given)};
    if (name == "host") return host_names(problem_.about.hosts);
    return name == "guest" || name == "guests" ? problem_.about.guests : std::vector{subject(name)};
  }

  [[nodiscard]] std::string subject(std::string_view name) const {
    const auto& about = problem_.about;
    if (name == "host") return some_names(host_names(about.hosts));
    if (name == "guest" || name == "guests") return some_names(about.guests);
    if (name == "self") return speaker_.host_name(speaker_.self);
    if (name != "domain") return {};
    const auto* domain = speaker_.config.find_domain(about.domain);
    return domain == nullptr ? std::to_string(about.domain.value) : domain->name;
  }

  [[nodiscard]] std::string argument(const core::Argument& given) const {
    if (given.kind == Kind::verbatim) return given.text;
    if (given.kind == Kind::hosts) return joined(host_names(given.hosts));
    if (given.kind == Kind::words) return joined(given.words);
    auto text = given.kind == Kind::phrase ? given.text : speaker_.in_text(given.text);
    if (shown_.scope != wire::ProblemScope::host) return text;
    // Other hosts show it too.
    const auto self = speaker_.host_name(speaker_.self);
    return naming_hosts(text, shown_.hosts.size() == 1 ? shown_.hosts.front() : self, self);
  }

  [[nodiscard]] std::vector<std::string> host_names(const std::vector<HostId>& hosts) const {
    std::vector<std::string> names;
    names.reserve(hosts.size());
    for (const HostId host : hosts) names.push_back(speaker_.host_name(host));
    return names;
  }

  const Speaker& speaker_;
  const core::Problem& problem_;
  const wire::ShownProblem& shown_;
  Filled parts_;
  std::vector<core::RemedyCommand> commands_;
};

}  // namespace

const std::string* Speaker::find_name(HostId host) const {
  if (const auto* known = config.find_host(host)) return &known->name;
  if (former_names == nullptr) return nullptr;
  const auto former = former_names->find(host);
  return former == former_names->end() ? nullptr : &former->second;
}

std::string Speaker::host_name(HostId host) const {
  const auto* name = find_name(host);
  return name == nullptr ? core::host_text(host) : *name;
}

std::string Speaker::in_text(const std::string& text) const {
  const auto name_of = [this](HostId id) { return find_name(id); };
  if (!names_like_hosts || !core::refers_to_host(text))
    return core::with_host_names(reworded(text), name_of);
  return core::with_host_names(reworded(text), name_of, names_like_hosts());
}

wire::ShownProblem Speaker::show(const core::Problem& problem) const {
  auto wording = words->wording(problem.id);
  const auto& about = problem.about;
  wire::ShownProblem shown{
      .severity = problem.note ? wire::ProblemSeverity::note : wording.severity,
      .scope = wording.scope,
      .id = std::string(problem.id.name),
      .check = wording.check};
  for (const HostId host : about.hosts)
    if (shown.hosts.size() < wire::kMaxNamedSubjects) shown.hosts.push_back(host_name(host));
  for (const auto& guest : about.guests)
    if (shown.guests.size() < wire::kMaxNamedSubjects)
      shown.guests.push_back(input::as_utf8(guest));
  shown.more_guests = static_cast<std::uint32_t>(about.guests.size() - shown.guests.size());
  if (wording.where.empty()) wording.where = about.guests.empty() ? "{host}" : "{guest}";
  Sentences sentences(*this, problem, shown);
  shown.what = sentences.text_of(wording, &Wording::what);
  shown.where = sentences.text_of(wording, &Wording::where);
  shown.remedy = sentences.text_of(wording, &Wording::remedy);
  shown.commands = sentences.commands();
  return shown;
}

}  // namespace wardom::catalogue
