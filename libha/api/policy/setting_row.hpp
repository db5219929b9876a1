// Makes the rows of setting_table.cpp.
#pragma once

#include <algorithm>
#include <utility>

#include "libha/api/policy/guest_settings.hpp"

namespace wardom::api {

// `get` and `set` reach the value in a policy.
template <class Syntax, class Get, class Set>
GuestSetting row_of(SettingNames names, const Syntax& syntax, Get get, Set set) {
  if (names.option.empty()) {
    names.option = std::string("--") + names.key;
    std::ranges::replace(names.option, '_', '-');
  }
  GuestSetting row{std::move(names), syntax.form()};
  row.parse = [syntax, set](const boost::json::value& given, const Directory& directory,
                            GuestWishes& policy) -> Result<void> {
    auto value = syntax.parse(given, directory);
    if (!value) return value.error();
    set(policy, std::move(value).value());
    return success();
  };
  row.print = [syntax, get](const GuestWishes& policy, const Directory& directory) {
    return syntax.print(get(policy), directory);
  };
  row.default_value = row.print({}, {});
  return row;
}

// A setting of format levels 1 to 3, with a field of its own. `field` returns a reference to it.
template <class Syntax, class Field>
GuestSetting setting(SettingNames names, const Syntax& syntax, std::size_t part, Field field) {
  auto row = row_of(std::move(names), syntax, field,
                    [field](GuestWishes& policy, typename Syntax::Value value) {
                      field(policy) = std::move(value);
                    });
  row.part = part;
  return row;
}

// Any later one (core/model/setting_tags.hpp).
template <class Syntax>
GuestSetting setting(SettingNames names, const Syntax& syntax,
                     SettingTag<typename Syntax::Value> tag) {
  auto row = row_of(
      std::move(names), syntax, [tag](const GuestWishes& policy) { return policy.tagged.get(tag); },
      [tag](GuestWishes& policy, typename Syntax::Value value) {
        policy.tagged.set(tag, std::move(value));
      });
  row.tag = tag.number;
  return row;
}

}  // namespace wardom::api
