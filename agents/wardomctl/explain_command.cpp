#include "agents/wardomctl/explain_command.hpp"

#include <boost/json.hpp>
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

boost::json::object explanation_of(const std::string& id, const catalogue::Entry& entry) {
  const auto& usual = entry.cases.at("");
  return {{"id", id},
          {"severity", to_text(usual.severity)},
          {"check", usual.check},
          {"meaning", entry.more},
          {"manual", "/usr/share/doc/wardom/docs/" + entry.page}};
}

int list_problems(bool as_json) {
  boost::json::array all;
  TextTable table({"ID", "SEVERITY", "CHECK"});
  for (const auto& [id, entry] : catalogue::shipped().entries) {
    all.push_back(explanation_of(id, entry));
    table.add({{id}, {field_text(all.back(), "severity")}, {field_text(all.back(), "check")}});
  }
  std::cout << (as_json ? boost::json::serialize(all) + "\n" : table.print(Paint(false)));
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
  const boost::json::value shown = explanation_of(id, *entry);
  if (options.as_json)
    std::cout << boost::json::serialize(shown) << "\n";
  else
    std::cout << wrapped(entry->more, kHelpColumns)
              << "\n\nusual severity:  " << field_text(shown, "severity")
              << "\ndoctor's check:  " << field_text(shown, "check")
              << "\nmanual:          " << field_text(shown, "manual") << "\n";
  return kDone;
}

}  // namespace

void add_explain_command(CLI::App& app, int& exit_code) {
  const auto options = std::make_shared<ExplainOptions>();
  auto* command = app.add_subcommand("explain", "Explain a problem, by the id that `status` shows");
  add_json_flag(*command, options->as_json);
  command->add_option("ID", options->id, "Default: list all ids");
  command->callback([options, &exit_code] { exit_code = explain_problem(*options); });
}

}  // namespace wardom::ctl
