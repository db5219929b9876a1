// The settings of a guest, by their keys and words in "guest-set" and "guest-protect". Options,
// rules files, the audit trail, `volume dump`, the schema and what is generated from it all go by
// one table, setting_table.cpp. Pure.
#pragma once

#include <boost/describe/enum.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libha/core/base/level.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/guest_change.hpp"

namespace wardom::api {

// The hosts and guests that settings may name. An error completes "KEY ". One that has no name is
// gone, and is left out.
struct Directory {
  std::function<Result<HostId>(const std::string&)> host{};
  std::function<std::optional<std::string>(HostId)> host_name{};
  std::function<Result<GuestId>(const std::string&)> guest{};
  std::function<std::optional<std::string>(GuestId)> guest_name{};
};

// What a setting's value looks like.
struct ValueForm {
  enum class Kind : std::uint8_t { number, flag, choice, text, words, hosts, guests };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, number, flag, choice, text, words, hosts, guests)

  Kind kind;
  std::vector<std::string> choices{};
  std::int32_t least{0};  // of a number
  std::int32_t most{0};

  [[nodiscard]] bool is_list() const { return kind >= Kind::words; }
  // A choice for which a rules file and Ansible also take true and false.
  [[nodiscard]] bool is_on_or_off() const { return !choices.empty() && choices.front() == "on"; }
};

struct SettingNames {
  const char* key;
  const char* title;  // in a form
  const char* help;
  // Default: the key with dashes. "--a,!--b" is a pair of options without a value, for a flag.
  std::string option{};
};

struct GuestSetting : SettingNames {
  ValueForm form;
  std::size_t part{0};  // of core::GuestChange, unless it has a tag
  std::uint8_t tag{0};
  // An error completes "KEY ".
  std::function<Result<void>(const boost::json::value&, const Directory&, GuestWishes&)> parse{};
  std::function<boost::json::value(const GuestWishes&, const Directory&)> print{};
  boost::json::value default_value{};
};

std::span<const GuestSetting> guest_settings();
// `part`: of core::GuestChange.
const char* setting_key(std::size_t part);

// What all hosts of the domain can store and obey.
struct Understood {
  Level level;
  std::uint8_t newest_tag{0};
};

// `policy` with the settings that the request gives; null and "" give none. Error: names the key.
Result<core::GuestChange> change_of(GuestWishes policy, const boost::json::object& request,
                                    const Directory& directory, Understood understood,
                                    std::span<const GuestSetting> settings = guest_settings());

boost::json::object all_settings(const GuestWishes& policy, const Directory& directory);
// Those that are not at their default.
boost::json::object own_settings(const GuestWishes& policy, const Directory& directory);

}  // namespace wardom::api
