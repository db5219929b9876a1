#include "libha/features/problems/catalogue/catalogue.hpp"

#include <utility>

#include "libha/config/section.hpp"
#include "libha/core/base/check.hpp"

namespace wardom::catalogue {
namespace {

using wire::ProblemScope;
using wire::ProblemSeverity;

Wording overlaid(Wording wording, const toml::table& table) {
  for (const auto& [key, text] : {std::pair{"what", &wording.what},
                                  {"where", &wording.where},
                                  {"remedy", &wording.remedy},
                                  {"check", &wording.check}})
    *text = table[key].value_or(*text);
  if (const auto word = table["severity"].value<std::string>())
    wording.severity = word == "critical" ? ProblemSeverity::critical
                       : word == "note"   ? ProblemSeverity::note
                                          : ProblemSeverity::warning;
  if (const auto word = table["scope"].value<std::string>())
    wording.scope = word == "domain"      ? ProblemScope::domain
                    : word == "viewpoint" ? ProblemScope::viewpoint
                                          : ProblemScope::host;
  return wording;
}

Entry entry_of(const toml::table& table) {
  const auto text = [&](const char* key) { return table[key].value_or(std::string()); };
  const auto cause = text("caused_by");
  Entry entry{text("meaning"),
              text("consequence"),
              text("advice"),
              text("page"),
              table["each_host"].value_or(false),
              table["explains_downtime"].value_or(false),
              cause == "downtime"          ? Cause::downtime
              : cause == "restart"         ? Cause::restart
              : cause == "reconfiguration" ? Cause::reconfiguration
                                           : Cause::none};
  const auto usual = overlaid({}, table);
  entry.cases[""] = usual;
  for (const auto& [name, value] : table)
    if (const auto* changes = value.as_table())
      entry.cases[std::string(name.str())] = overlaid(usual, *changes);
  return entry;
}

Catalogue read_shipped() {
  const auto file = toml::parse(shipped_text());
  WARDOM_CHECK(file.succeeded());
  Catalogue all;
  for (const auto& [id, value] : file.table())
    all.entries[std::string(id.str())] = entry_of(*value.as_table());
  return all;
}

}  // namespace

const Entry* Catalogue::find(std::string_view id) const {
  const auto found = entries.find(id);
  return found == entries.end() ? nullptr : &found->second;
}

const Wording& Catalogue::wording(core::ProblemId id) const {
  static const Wording kMissing{"this problem has no words"};
  const auto* entry = find(id.name);
  if (entry == nullptr) return kMissing;
  const auto found = entry->cases.find(id.variant);
  return found == entry->cases.end() ? entry->cases.at("") : found->second;
}

const Catalogue& shipped() {
  static const Catalogue kShipped = read_shipped();
  return kShipped;
}

}  // namespace wardom::catalogue
