#include "libha/api/schema/schema.hpp"

#include <boost/json/array.hpp>
#include <utility>

#include "libha/api/all_commands.hpp"
#include "libha/api/policy/guest_settings.hpp"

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

json::object settings_reference() { return {{"$ref", "#/$defs/GuestSettings"}}; }

template <class Command>
void add_command(json::object& commands, json::object& definitions) {
  auto& added = commands[Command::kName].emplace_object();
  added["request"] = mapping::shape_of<typename Command::Request>().schema(definitions);
  if (std::is_same_v<Command, ProtectGuest> || std::is_same_v<Command, SetGuest>)
    added["request"].as_object()["allOf"].emplace_array().push_back(settings_reference());
  added["reply"] = mapping::shape_of<typename Command::Reply>().schema(definitions);
}

json::object schema_of_output(const Output& output, json::object& definitions) {
  std::vector<json::object> forms;
  forms.reserve(output.forms.size());
  for (const auto form : output.forms) forms.push_back(form().schema(definitions));
  return mapping::any_of(forms);
}

json::object document(json::object root, json::object definitions) {
  definitions["GuestSettings"] = schema_of_settings();
  if (auto* details = definitions.if_contains("GuestDetails"))
    details->at("properties").at("settings") = settings_reference();
  root["$schema"] = "https://json-schema.org/draft/2020-12/schema";
  root["$defs"] = std::move(definitions);
  return root;
}

}  // namespace

json::object interface_schema(const std::vector<Output>& outputs) {
  json::object commands;
  json::object printed;
  json::object definitions;
  boost::mp11::mp_for_each<AllCommands>(
      [&](auto one) { add_command<decltype(one)>(commands, definitions); });
  for (const auto& output : outputs) printed[output.words] = schema_of_output(output, definitions);
  return document({{"outputs", std::move(printed)}, {"commands", std::move(commands)}},
                  std::move(definitions));
}

json::object output_schema(const Output& output) {
  json::object definitions;
  auto root = schema_of_output(output, definitions);
  return document(std::move(root), std::move(definitions));
}

}  // namespace wardom::api
