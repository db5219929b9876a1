#include "libha/api/schema/schema.hpp"

#include <boost/json/array.hpp>
#include <utility>

#include "libha/api/commands.hpp"
#include "libha/api/policy/guest_settings.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::api {
namespace {

namespace json = boost::json;

json::object schema_of_form(const ValueForm& form) {
  using Kind = ValueForm::Kind;
  if (form.is_list()) return mapping::schema_of_list(mapping::schema_of_type("string"));
  if (form.kind == Kind::choice) return mapping::schema_of_words(form.choices);
  if (form.kind == Kind::number)
    return {{"type", "integer"}, {"minimum", form.least}, {"maximum", form.most}};
  return mapping::schema_of_type(form.kind == Kind::flag ? "boolean" : "string");
}

json::object schema_of_settings() {
  json::object properties;
  for (const auto& setting : guest_settings()) {
    auto one = schema_of_form(setting.form);
    one["title"] = setting.title;
    one["description"] = setting.help;
    one["default"] = setting.default_value;
    one["x-kind"] = word_of(setting.form.kind);
    one["x-option"] = setting.option;
    properties[setting.key] = std::move(one);
  }
  return {{"type", "object"}, {"properties", std::move(properties)}};
}

template <class Command>
void add_command(json::object& commands, json::object& definitions) {
  auto& added = commands[Command::kName].emplace_object();
  if (!Command::kPrintedBy.empty()) added["printed_by"] = Command::kPrintedBy;
  added["request"] = mapping::shape_of<typename Command::Request>().schema(definitions);
  added["reply"] = mapping::shape_of<typename Command::Reply>().schema(definitions);
}

}  // namespace

json::object interface_schema() {
  json::object commands;
  json::object definitions;
  std::apply([&](auto... one) { (add_command<decltype(one)>(commands, definitions), ...); },
             Commands{});
  definitions["GuestSettings"] = schema_of_settings();
  definitions.at("GuestDetails").at("properties").at("settings") =
      json::object{{"$ref", "#/$defs/GuestSettings"}};
  return {{"$schema", "https://json-schema.org/draft/2020-12/schema"},
          {"commands", std::move(commands)},
          {"$defs", std::move(definitions)}};
}

Result<json::object> schema_printed_by(const std::string& words) {
  auto schema = interface_schema();
  const auto commands = schema.at("commands").as_object();
  schema.erase("commands");
  std::vector<std::string> known;
  for (const auto& command : commands) {
    const auto* printed_by = command.value().as_object().if_contains("printed_by");
    if (printed_by == nullptr || known.emplace_back(printed_by->as_string()) != words) continue;
    const auto& reply = command.value().at("reply").as_object();
    schema.insert(reply.begin(), reply.end());
    return boost::outcome_v2::success(std::move(schema));
  }
  return failure("no schema is called \"" + words + "\"; give one of " + joined(known));
}

}  // namespace wardom::api
