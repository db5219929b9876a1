#include "agents/wardomctl/top/picture.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <optional>
#include <sstream>
#include <utility>

#include "libha/base/input/text.hpp"

namespace wardom::ctl::top {
namespace {

using api::DomainGuest;
using api::DomainHost;
using api::LiveDomain;

constexpr std::size_t kProblemsOnFirstPage = 3;
constexpr std::size_t kLabelColumns = 10;
constexpr std::size_t kLeastTextColumns = 20;
constexpr std::uint64_t kHighPercent = 90;

struct Row {
  std::vector<TextCell> cells;
  std::optional<std::uint64_t> load;
};

bool matches(const std::string& words, const std::string& filter) {
  return input::lower_case(words).find(input::lower_case(filter)) != std::string::npos;
}

int trouble(const Row& row) {
  const auto any = [&](Colour colour) {
    return std::ranges::contains(row.cells, colour, &TextCell::colour);
  };
  if (any(Colour::bad)) return 2;
  return any(Colour::warning) ? 1 : 0;
}

void add_table(std::vector<TextLine>& lines, std::vector<std::string> titles, std::vector<Row> rows,
               const Choice& choice) {
  std::erase_if(rows, [&](const Row& row) {
    return std::ranges::none_of(
        row.cells, [&](const TextCell& cell) { return matches(cell.text, choice.filter); });
  });
  std::ranges::stable_sort(rows, [&](const Row& a, const Row& b) {
    return choice.by_load ? a.load > b.load : trouble(a) > trouble(b);
  });
  TextTable table(std::move(titles));
  for (auto& row : rows) table.add(std::move(row.cells));
  lines.emplace_back();
  std::ranges::move(table.lines(), std::back_inserter(lines));
}

// The label, and the text wrapped beside it.
void add_labelled(std::vector<TextLine>& lines, TextCell label, const std::string& words,
                  std::size_t columns) {
  std::istringstream rest(
      wrapped(words, std::max(columns, kLabelColumns + kLeastTextColumns) - kLabelColumns));
  for (std::string line; std::getline(rest, line); label = {}) {
    label.text.resize(kLabelColumns, ' ');
    lines.push_back({label, {line}});
  }
}

void add_problems(std::vector<TextLine>& lines, Partial<LiveDomain> domain, const Choice& choice,
                  std::size_t columns) {
  const auto most =
      choice.page == Page::all ? kProblemsOnFirstPage : std::numeric_limits<std::size_t>::max();
  const auto problems = domain[&LiveDomain::problems].items();
  lines.emplace_back();
  if (problems.empty()) lines.push_back({{"no problems", Colour::good}});
  std::size_t count = 0;
  for (const auto& problem : problems) {
    const auto where = problem[&api::RatedProblem::where].text("");
    const auto what =
        (where.empty() ? "" : where + ": ") + problem[&api::RatedProblem::what].text("");
    if (!matches(what, choice.filter) || ++count > most) continue;
    const auto severity = problem[&api::RatedProblem::severity].text("");
    const auto lesser = severity == "warning" ? Colour::warning : Colour::faint;
    add_labelled(lines, {severity, severity == "critical" ? Colour::bad : lesser}, what, columns);
    add_labelled(lines, {"      do", Colour::strong}, problem[&api::RatedProblem::do_].text(""),
                 columns);
  }
  if (count > most)
    lines.push_back({{"and " + std::to_string(count - most) + " more: `wardomctl status`, or p"}});
}

TextCell percent_cell(std::optional<std::uint64_t> percent) {
  if (!percent) return {"-", Colour::faint, true};
  return {std::to_string(*percent) + "%", *percent >= kHighPercent ? Colour::warning : Colour::none,
          true};
}

std::vector<Row> host_rows(Partial<LiveDomain> domain) {
  std::vector<Row> rows;
  for (const auto& host : domain[&LiveDomain::hosts].items()) {
    const auto load = host[&DomainHost::load];
    rows.push_back({{{host[&DomainHost::name].text()},
                     state_cell(host[&DomainHost::state].text()),
                     signal_cell(host[&DomainHost::links][&api::Links::mgmt].text()),
                     signal_cell(host[&DomainHost::links][&api::Links::storage].text()),
                     signal_cell(host[&DomainHost::disk].text()),
                     signal_cell(host[&DomainHost::power].text()),
                     health_state_cell(host[&DomainHost::health].text(),
                                       host[&DomainHost::health_in_force].is(true)),
                     percent_cell(load[&api::DomainHostLoad::cpu_percent].value()),
                     percent_cell(load[&api::DomainHostLoad::memory_percent].value()),
                     {host[&DomainHost::guests].text(), Colour::none, true}},
                    load[&api::DomainHostLoad::cpu_percent].value()});
  }
  return rows;
}

std::vector<Row> guest_rows(Partial<LiveDomain> domain) {
  const auto migrations = domain[&LiveDomain::migrations].items();
  std::vector<Row> rows;
  for (const auto& guest : domain[&LiveDomain::guests].items()) {
    const auto uuid = guest[&DomainGuest::uuid].text();
    const auto migration = std::ranges::find_if(
        migrations, [&](auto one) { return one[&api::DomainMigration::uuid].text() == uuid; });
    rows.push_back(
        {{{guest[&DomainGuest::name].text()},
          {guest[&DomainGuest::owner].text()},
          guest_state_cell(guest),
          {guest[&DomainGuest::vcpus].text(), Colour::none, true},
          {memory_text(guest[&DomainGuest::memory_mib].value()), Colour::none, true},
          migration == migrations.end()
              ? TextCell{}
              : TextCell{"to " + (*migration)[&api::DomainMigration::to].text(), Colour::warning}},
         guest[&DomainGuest::memory_mib].value()});
  }
  return rows;
}

// "2 of 3 hosts alive"
template <class Item, class State>
std::string count_text(Partial<std::vector<Item>> list, const char* noun, State state) {
  const auto all = list.items();
  const auto some =
      std::ranges::count_if(all, [&](auto one) { return one[&Item::state].is(state); });
  return std::to_string(some) + " of " + std::to_string(all.size()) + " " + noun + " " +
         api::word_of(state);
}

std::string time_text(std::int64_t wall_ms) {
  const auto time = clock_text(wall_ms, false);
  return time.substr(0, time.find('.'));
}

std::vector<TextLine> head_of(Partial<LiveDomain> domain, std::int64_t now_ms) {
  TextLine first{{time_text(now_ms) + " on " + domain[&LiveDomain::self].text() + ": domain "},
                 {domain[&LiveDomain::domain].text(), Colour::strong}};
  TextLine second{{count_text(domain[&LiveDomain::hosts], "hosts", api::HostState::alive)}};
  if (domain[&LiveDomain::volume_read].is(false)) {
    first.push_back({", without the state volume: decider and guests are not known", Colour::bad});
    return {first, second};
  }
  first.push_back({", decider " + domain[&LiveDomain::decider].text("none") + ", "});
  first.push_back(domain[&LiveDomain::armed].is(true)
                      ? TextCell{"armed"}
                      : TextCell{"disarmed: nothing is restarted", Colour::warning});
  if (domain[&LiveDomain::hold].is(true)) first.push_back({", leases on hold", Colour::warning});
  second.push_back(
      {", " + count_text(domain[&LiveDomain::guests], "guests", api::GuestState::running)});
  if (const auto migrating = domain[&LiveDomain::migrations].items().size(); migrating > 0)
    second.push_back({", " + std::to_string(migrating) + " migrating"});
  const auto recovery = domain[&LiveDomain::recovery];
  if (recovery[&api::NewestRecovery::finished].is(false))
    second.push_back(
        {", recovering " + recovery[&api::NewestRecovery::host].text(), Colour::warning});
  return {first, second};
}

}  // namespace

Picture draw(Partial<LiveDomain> domain, std::int64_t now_ms, const Choice& choice,
             std::size_t columns) {
  Picture picture{head_of(domain, now_ms), {}};
  const auto shows = [&](Page page) { return choice.page == Page::all || choice.page == page; };
  if (shows(Page::problems)) add_problems(picture.body, domain, choice, columns);
  if (shows(Page::hosts))
    add_table(picture.body,
              {"HOST", "STATE", "MGMT", "STORAGE", "DISK BEAT", "POWER", "HEALTH", "CPU", "MEM",
               "GUESTS"},
              host_rows(domain), choice);
  if (shows(Page::guests))
    add_table(picture.body, {"GUEST", "HOST", "STATE", "VCPUS", "MEMORY", "MIGRATING"},
              guest_rows(domain), choice);
  return picture;
}

Picture draw_failure(const std::string& error, std::int64_t last_answer_ms, std::size_t columns) {
  Picture picture{{{{"Nothing is known since " + time_text(last_answer_ms), Colour::bad}},
                   {{"The view returns when wardomd answers again."}}},
                  {{}}};
  add_labelled(picture.body, {"error", Colour::bad}, printable(error), columns);
  return picture;
}

}  // namespace wardom::ctl::top
