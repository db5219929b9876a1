#include "agents/wardomctl/explain_command.hpp"

#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/config/values.hpp"
#include "libha/features/problems/catalogue/catalogue.hpp"

namespace wardom::ctl {
namespace {

struct ExplainOptions {
  std::string id;
  bool as_json{false};
};

struct ProblemExplanation {
  std::string id;
  std::string severity;
  std::string check;
  std::string meaning;
  std::string manual;
  std::string consequence;
  std::string remedy;
};
BOOST_DESCRIBE_STRUCT(ProblemExplanation, (),
                      (id, severity, check, meaning, manual, consequence, remedy))

ProblemExplanation explanation_of(const std::string& id, const catalogue::Entry& entry) {
  const auto& usual = entry.cases.at("");
  return {id,
          to_text(usual.severity),
          usual.check,
          entry.meaning,
          "/usr/share/doc/wardom/docs/" + entry.page,
          entry.consequence,
          entry.advice};
}

int list_problems(bool as_json) {
  std::vector<ProblemExplanation> all;
  TextTable table({"ID", "SEVERITY", "CHECK"});
  for (const auto& [id, entry] : catalogue::shipped().entries) {
    all.push_back(explanation_of(id, entry));
    table.add({{id}, {all.back().severity}, {all.back().check}});
  }
  if (as_json)
    print_json(mapping::write(all));
  else
    std::cout << table.print(Paint(false));
  return kDone;
}

int refuse_unknown_id(const std::string& id) {
  std::vector<std::string> ids;
  for (const auto& known : catalogue::shipped().entries) ids.push_back(known.first);
  const auto near = nearest(id, ids);
  return fail(kUsage,
              "no problem has the id \"" + printable(id) + "\"; " +
                  (near ? "did you mean `" + *near + "`?" : "`wardomctl explain` lists all"));
}

int explain_problem(const ExplainOptions& options) {
  if (options.id.empty()) return list_problems(options.as_json);
  // `status` prints it in brackets.
  auto id = options.id;
  std::erase_if(id, [](char c) { return c == '[' || c == ']'; });
  const auto* entry = catalogue::shipped().find(id);
  if (entry == nullptr) return refuse_unknown_id(id);
  const auto shown = explanation_of(id, *entry);
  if (options.as_json)
    print_json(mapping::write(shown));
  else
    std::cout << wrapped(shown.meaning, kHelpColumns) << "\n\n"
              << wrapped("What follows: " + shown.consequence, kHelpColumns) << "\n\n"
              << wrapped("What to do: " + shown.remedy, kHelpColumns)
              << "\n\nusual severity:  " << shown.severity << "\ndoctor's check:  " << shown.check
              << "\nmanual:          " << shown.manual << "\n";
  return kDone;
}

}  // namespace

void add_explain_command(CLI::App& app, int& exit_code) {
  const auto options = std::make_shared<ExplainOptions>();
  auto* command = app.add_subcommand("explain", "Explain a problem, by the id that `status` shows");
  add_json_flag<ProblemExplanation, std::vector<ProblemExplanation>>(*command, options->as_json);
  command->add_option("ID", options->id, "Default: list all ids");
  command->callback([options, &exit_code] { exit_code = explain_problem(*options); });
}

}  // namespace wardom::ctl
