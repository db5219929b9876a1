#include "agents/wardomctl/schema_command.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/api/schema/schema.hpp"

namespace wardom::ctl {
namespace {

struct SchemaOptions {
  std::vector<std::string> words;
  bool as_json{false};  // it always is
};

int print_schema(const std::vector<std::string>& words) {
  const auto schema = words.empty() ? boost::outcome_v2::success(api::interface_schema())
                                    : api::schema_printed_by(joined(words, " "));
  if (!schema) return fail(kUsage, printable(schema.error().message));
  std::cout << boost::json::serialize(schema.value()) << "\n";
  return kDone;
}

}  // namespace

void add_schema_command(CLI::App& app, int& exit_code) {
  const auto options = std::make_shared<SchemaOptions>();
  auto* command = app.add_subcommand("schema", "Print the JSON Schema of wardomd's answers");
  add_json_flag(*command, options->as_json);
  command->add_option("COMMAND", options->words,
                      "Only of this one's answer, as in `schema host show`; default: of all");
  command->callback([options, &exit_code] { exit_code = print_schema(options->words); });
}

}  // namespace wardom::ctl
