// A file of guests' rules, and a backup: what is accepted is written and read back the same.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "libha/admin/backup/backup_file.hpp"
#include "libha/admin/rules/rules_file.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

using namespace wardom;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto file = rules::parse_rules(bytes); file.problems.empty()) {
    const auto text = rules::rules_text(file.guests);
    const auto again = rules::parse_rules(text);
    WARDOM_CHECK(again.problems.empty() && rules::rules_text(again.guests) == text);
  }
  if (const auto saved = backup::parse_backup(bytes)) {
    const auto again = backup::parse_backup(backup::backup_text(saved.value()));
    WARDOM_CHECK(again && again.value().files.size() == saved.value().files.size());
  }
  return 0;
}
