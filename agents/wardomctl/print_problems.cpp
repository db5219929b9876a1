#include "agents/wardomctl/print_problems.hpp"

#include <algorithm>

namespace wardom::ctl {
namespace {

using Problems = std::vector<Partial<api::Problem>>;

std::string problem_line(Partial<api::Problem> one, const std::string& label, const Paint& paint) {
  std::string out = label + "  ";
  if (one[&api::Problem::where]) out += one[&api::Problem::where].text() + ": ";
  out += one[&api::Problem::what].text();
  if (const auto id = one[&api::Problem::id]) out += paint(Colour::faint, " [" + id.text() + "]");
  return out + "\n";
}

std::string with_remedies(const Problems& list, const std::string& label, const Paint& paint) {
  std::string out;
  for (const auto& one : list) {
    out += problem_line(one, label, paint);
    if (const auto remedy = one[&api::Problem::do_].text(""); !remedy.empty())
      out += paint(Colour::strong, "     do") + "  " + remedy + "\n";
  }
  return out;
}

// Prints the operation with those of `lists` that it has caused, and takes them out.
std::string operation_lines(Partial<api::Operation> operation,
                            std::initializer_list<Problems*> lists, const Paint& paint) {
  using api::Operation;
  auto title = operation[&Operation::kind].text();
  std::ranges::replace(title, '-', ' ');
  if (const auto host = operation[&Operation::host]) title += " of " + host.text();
  std::string out = paint(Colour::warning, "ongoing") + "  " + title + ", by " +
                    operation[&Operation::by].text("somebody");
  if (const auto since = operation[&Operation::since_ms].value()) {
    const auto time = clock_text(since->ms, true);
    out += ", since " + time.substr(0, time.rfind(':'));
  }
  if (const auto step = operation[&Operation::step].text(""); !step.empty()) out += ": " + step;
  out += "\n";
  const auto is_part = [id = operation[&Operation::id].text()](Partial<api::Problem> one) {
    return one[&api::Problem::operation].text("") == id;
  };
  for (auto* list : lists) {
    for (const auto& one : *list)
      if (is_part(one)) out += problem_line(one, paint(Colour::faint, "  hence"), paint);
    std::erase_if(*list, is_part);
  }
  return out;
}

}  // namespace

std::string print_problems(Partial<std::vector<api::Problem>> list, const Paint& paint) {
  return with_remedies(list.items(), paint(Colour::bad, "problem"), paint);
}

std::string print_condition(Partial<api::Status> status, const Paint& paint) {
  const auto known = status[&api::Status::problems];
  if (!known.json().is_array())
    return paint(Colour::warning, "problems: unknown, wardomd does not tell") + "\n";
  auto problems = known.items();
  auto notes = status[&api::Status::notes].items();
  std::string out;
  if (problems.empty())
    out = (status[&api::Status::unreported].items().empty()
               ? paint(Colour::good, "no problems")
               : paint(Colour::warning, "no problem is known here, but not all hosts report")) +
          "\n";
  std::string operations;
  for (const auto& one : status[&api::Status::operations].items())
    operations += operation_lines(one, {&problems, &notes}, paint);
  return out + with_remedies(problems, paint(Colour::bad, "problem"), paint) + operations +
         with_remedies(notes, paint(Colour::warning, "   note"), paint);
}

}  // namespace wardom::ctl
