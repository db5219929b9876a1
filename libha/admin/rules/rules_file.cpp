#include "libha/admin/rules/rules_file.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "libha/api/policy/guest_settings.hpp"
#include "libha/config/section.hpp"

namespace wardom::rules {
namespace {

using toml_text::Section;

void read_setting(Section& section, const api::GuestSetting& setting, boost::json::object& rules) {
  using Kind = api::ValueForm::Kind;
  const char* key = setting.key;
  const auto& form = setting.form;
  if (form.is_list()) {
    boost::json::array names;
    if (section.strings(key, [&](const auto&, const auto& name) { names.emplace_back(name); }))
      rules[key] = std::move(names);
  } else if (form.kind == Kind::flag) {
    if (const auto set = section.flag(key)) rules[key] = *set;
  } else if (const auto* node = section.get(key); form.kind == Kind::number) {
    if (const auto number = section.number(node, key, form.least, form.most)) rules[key] = *number;
  } else if (node != nullptr && node->is_boolean() && form.is_on_or_off()) {
    rules[key] = node->as_boolean()->get() ? "on" : "off";
  } else if (const auto word = section.text(node, key); word && word->empty()) {
    section.report(*node, key, "is empty; give a value, or leave the key out for its default");
  } else if (word) {
    rules[key] = *word;
  }
}

ListedGuest read_guest(const toml::table& table, toml_text::Problems& problems) {
  ListedGuest guest;
  const auto label = table["name"].value_or(std::string("?"));
  Section section(table, "guest." + input::printable(label) + ".", problems);
  guest.name = section.text(section.need("name", "\"web1\""), "name").value_or("");
  guest.uuid = section.text(section.get("uuid"), "uuid").value_or("");
  section.strings("waive", [&](const auto&, const auto& thing) { guest.waive.push_back(thing); });
  for (const auto& setting : api::guest_settings()) read_setting(section, setting, guest.rules);
  section.finish();
  for (const auto& [key, node] : table)
    guest.lines[std::string(key.str())] = key.source().begin.line;
  return guest;
}

}  // namespace

ListedGuest exported_guest(const api::ExportedGuest& guest) {
  return {guest.name, guest.uuid, guest.waive, guest.rules};
}

RulesFile parse_rules(std::string_view bytes) {
  constexpr const char* kOneTableEach = "write one [[guest]] for each guest, with name = \"NAME\"";
  RulesFile file;
  const auto document =
      toml_text::parse_document(bytes, "`wardomctl guest export --all` shows the form");
  if (document.problem) return {{}, {*document.problem}};
  Section top(document.root, "", file.problems);
  const auto* node = top.get("guest");
  top.finish();
  if (node == nullptr) return file;
  const auto* list = node->as_array();
  if (list == nullptr || !(list->empty() || list->is_array_of_tables()))
    top.report(*node, "guest",
               std::string("is ") + toml_text::type_name(*node) + "; " + kOneTableEach);
  else if (list->size() > kMaxListedGuests)
    top.report(*node, "guest",
               "has more than " + std::to_string(kMaxListedGuests) + " tables; split the file");
  else
    for (const auto& table : *list)
      file.guests.push_back(read_guest(*table.as_table(), file.problems));
  std::ranges::stable_sort(file.problems, {}, &ConfigProblem::line);
  if (file.problems.size() > kMaxConfigProblems) file.problems.resize(kMaxConfigProblems);
  return file;
}

ConfigProblem problem_at(const ListedGuest& guest, const std::string& key, std::string what) {
  const auto found = guest.lines.find(key);
  const bool placed = found != guest.lines.end();
  return {placed ? found->second : 0, placed ? 1U : 0U,
          "guest." + input::printable(guest.name) + "." + key, std::move(what)};
}

std::string toml_value(const boost::json::value& value) {
  if (value.is_string()) return input::toml_string(value.get_string());
  if (!value.is_array()) return boost::json::serialize(value);
  std::string items;
  for (const auto& item : value.get_array())
    items += (items.empty() ? "" : ", ") + toml_value(item);
  return "[" + items + "]";
}

std::string rules_text(const std::vector<ListedGuest>& guests) {
  std::string text =
      "# Rules of protected guests, for `wardomctl guest apply`. A key that is left out has its\n"
      "# default; a guest that is left out stays as it is.\n";
  for (const auto& guest : guests) {
    text += "\n[[guest]]\nname = " + input::toml_string(guest.name) + "\n";
    if (!guest.uuid.empty()) text += "uuid = " + input::toml_string(guest.uuid) + "\n";
    for (const auto& [key, value] : guest.rules)
      text += std::string(key) + " = " + toml_value(value) + "\n";
    if (!guest.waive.empty())
      text += "waive = " + toml_value(boost::json::value_from(guest.waive)) + "\n";
  }
  return text;
}

}  // namespace wardom::rules
