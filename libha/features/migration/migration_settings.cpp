#include "libha/features/migration/migration_settings.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <optional>
#include <string>

#include "libha/base/json/fields.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::daemon {

Result<void> change_migration(const boost::json::object& request, Level level,
                              MigrationSettings& settings) {
  const auto names = [&](const char* key) {
    const auto* value = request.if_contains(key);
    return value != nullptr && !value->is_null() && *value != "";
  };
  if (!names("max_pause") && !names("post_copy")) return success();
  if (level < kSecondLevel)
    return failure(
        "a guest's own max_pause and post_copy need format level 2, to which the domain rises "
        "once all hosts run this release; until then set them under [migration] in wardom.toml");
  if (const auto word = text_of(request, "max_pause"); word == "default") {
    settings.max_pause.reset();
  } else if (names("max_pause")) {
    const auto pause = parse_duration(word);
    if (!pause || *pause < core::kLeastMaxPause || *pause > core::kMostMaxPause)
      return failure("max_pause is a time from " + wardom::to_text(core::kLeastMaxPause) + " to " +
                     wardom::to_text(core::kMostMaxPause) + ", such as 300ms, or default");
    settings.max_pause = std::chrono::floor<std::chrono::milliseconds>(*pause);
  }
  if (const auto word = text_of(request, "post_copy"); word == "default")
    settings.post_copy.reset();
  else if (word == "on" || word == "off")
    settings.post_copy = word == "on";
  else if (names("post_copy"))
    return failure("post_copy is on, off or default");
  return success();
}

void show_migration(const MigrationSettings& settings, boost::json::object& shown) {
  shown["max_pause_ms"] = nullptr;
  shown["post_copy"] = nullptr;
  if (settings.max_pause) shown["max_pause_ms"] = whole_ms(*settings.max_pause);
  if (settings.post_copy) shown["post_copy"] = *settings.post_copy;
}

}  // namespace wardom::daemon
