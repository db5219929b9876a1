#include "agents/wardomctl/top/picture.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iterator>
#include <limits>
#include <sstream>
#include <utility>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/base/input/text.hpp"

namespace wardom::ctl::top {
namespace {

namespace json = boost::json;

constexpr std::size_t kProblemsOnFirstPage = 3;
constexpr std::size_t kLabelColumns = 10;
constexpr std::size_t kLeastTextColumns = 20;
constexpr std::int64_t kHighPercent = 90;

struct Row {
  std::vector<TextCell> cells;
  std::int64_t load{0};
};

bool matches(const std::string& words, const std::string& filter) {
  return input::lower_case(words).find(input::lower_case(filter)) != std::string::npos;
}

int trouble(const Row& row) {
  const auto any = [&](Colour colour) {
    return std::ranges::find(row.cells, colour, &TextCell::colour) != row.cells.end();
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

void add_problems(std::vector<TextLine>& lines, const json::value& domain, const Choice& choice,
                  std::size_t columns) {
  const auto most =
      choice.page == Page::all ? kProblemsOnFirstPage : std::numeric_limits<std::size_t>::max();
  const auto& problems = field_list(domain, "problems");
  lines.emplace_back();
  if (problems.empty()) lines.push_back({{"no problems", Colour::good}});
  std::size_t count = 0;
  for (const auto& problem : problems) {
    const auto where = field_text(problem, "where");
    const auto what = (where.empty() ? "" : where + ": ") + field_text(problem, "what");
    if (!matches(what, choice.filter) || ++count > most) continue;
    const auto severity = field_text(problem, "severity");
    const auto lesser = severity == "warning" ? Colour::warning : Colour::faint;
    add_labelled(lines, {severity, severity == "critical" ? Colour::bad : lesser}, what, columns);
    add_labelled(lines, {"      do", Colour::strong}, field_text(problem, "do"), columns);
  }
  if (count > most)
    lines.push_back({{"and " + std::to_string(count - most) + " more: `wardomctl status`, or p"}});
}

TextCell percent_cell(const json::value& host, const char* key) {
  const auto* load = find(host, {"load"});
  const auto percent = load == nullptr ? std::nullopt : whole(*load, key);
  if (!percent) return {"-", Colour::faint, true};
  return {std::to_string(*percent) + "%", *percent >= kHighPercent ? Colour::warning : Colour::none,
          true};
}

std::vector<Row> host_rows(const json::value& domain) {
  std::vector<Row> rows;
  for (const auto& host : field_list(domain, "hosts")) {
    const auto* load = find(host, {"load"});
    rows.push_back(
        {{{text(host, {"name"})},
          state_cell(text(host, {"state"})),
          signal_cell(host, {"links", "mgmt"}),
          signal_cell(host, {"links", "storage"}),
          signal_cell(host, {"disk"}),
          signal_cell(host, {"power"}),
          health_state_cell(text(host, {"health"}), text(host, {"health_in_force"}) == "yes"),
          percent_cell(host, "cpu_percent"),
          percent_cell(host, "memory_percent"),
          {text(host, {"guests"}), Colour::none, true}},
         load == nullptr ? -1 : whole(*load, "cpu_percent").value_or(-1)});
  }
  return rows;
}

std::vector<Row> guest_rows(const json::value& domain) {
  const auto& migrations = field_list(domain, "migrations");
  std::vector<Row> rows;
  for (const auto& guest : field_list(domain, "guests")) {
    const auto uuid = text(guest, {"uuid"});
    const auto* migration = std::ranges::find_if(
        migrations, [&](const json::value& one) { return text(one, {"uuid"}) == uuid; });
    rows.push_back({{{text(guest, {"name"})},
                     {text(guest, {"owner"})},
                     state_cell(text(guest, {"state"})),
                     {text(guest, {"vcpus"}), Colour::none, true},
                     {memory_text(guest), Colour::none, true},
                     migration == migrations.end()
                         ? TextCell{}
                         : TextCell{"to " + text(*migration, {"to"}), Colour::warning}},
                    whole(guest, "memory_mib").value_or(0)});
  }
  return rows;
}

// "2 of 3 hosts alive"
std::string count_text(const json::value& domain, const char* list, const char* state) {
  const auto& all = field_list(domain, list);
  const auto some =
      std::ranges::count_if(all, [&](const auto& one) { return text(one, {"state"}) == state; });
  return std::to_string(some) + " of " + std::to_string(all.size()) + " " + list + " " + state;
}

std::string time_text(std::int64_t wall_ms) {
  const auto time = clock_text(wall_ms, false);
  return time.substr(0, time.find('.'));
}

std::vector<TextLine> head_of(const json::value& domain, std::int64_t now_ms) {
  TextLine first{{time_text(now_ms) + " on " + text(domain, {"self"}) + ": domain "},
                 {text(domain, {"domain"}), Colour::strong}};
  TextLine second{{count_text(domain, "hosts", "alive")}};
  if (text(domain, {"volume_read"}) == "no") {
    first.push_back({", without the state volume: decider and guests are not known", Colour::bad});
    return {first, second};
  }
  first.push_back({", decider " + field_text(domain, "decider", "none") + ", "});
  first.push_back(text(domain, {"armed"}) == "yes"
                      ? TextCell{"armed"}
                      : TextCell{"disarmed: nothing is restarted", Colour::warning});
  if (text(domain, {"hold"}) == "yes") first.push_back({", leases on hold", Colour::warning});
  second.push_back({", " + count_text(domain, "guests", "running")});
  if (const auto migrating = field_list(domain, "migrations").size(); migrating > 0)
    second.push_back({", " + std::to_string(migrating) + " migrating"});
  if (text(domain, {"recovery", "finished"}) == "no")
    second.push_back({", recovering " + text(domain, {"recovery", "host"}), Colour::warning});
  return {first, second};
}

}  // namespace

Picture draw(const json::value& domain, std::int64_t now_ms, const Choice& choice,
             std::size_t columns) {
  Picture picture{head_of(domain, now_ms), {}};
  const auto shows = [&](Page page) { return choice.page == Page::all || choice.page == page; };
  if (shows(Page::problems)) add_problems(picture.body, domain, choice, columns);
  if (shows(Page::hosts))
    add_table(
        picture.body,
        {"HOST", "STATE", "MGMT", "STORAGE", "DISK", "POWER", "HEALTH", "CPU", "MEM", "GUESTS"},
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
