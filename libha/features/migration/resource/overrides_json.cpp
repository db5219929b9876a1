#include "libha/features/migration/resource/overrides_json.hpp"

#include <boost/json.hpp>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include "libha/features/migration/resource/uris.hpp"

namespace wardom::resource {
namespace {

namespace json = boost::json;
using core::MigrationCompression;

// Each of these returns the fault; empty: none.

std::string read_text(const json::value& value, std::string (*fault_of)(std::string_view),
                      std::string& target) {
  if (!value.is_string()) return "is a text";
  target = value.get_string().c_str();
  return fault_of(value.get_string());
}

template <class Flag>
std::string read_flag(const json::value& value, Flag& target) {
  if (!value.is_bool()) return "is true or false";
  target = value.get_bool();
  return {};
}

template <class Number>
std::string read_number(const json::value& value, std::int64_t most, Number& target) {
  const auto* number = value.if_int64();
  if (number == nullptr || *number < 1 || *number > most)
    return "is a number from 1 to " + std::to_string(most);
  target = static_cast<Number>(*number);
  return {};
}

std::string read_override(std::string_view key, const json::value& value,
                          core::MigrationOverrides& overrides) {
  if (key == "uri") return read_text(value, remote_uri_fault, overrides.uri);
  if (key == "data_uri") return read_text(value, data_uri_fault, overrides.data_uri);
  if (key == "tls_name") return read_text(value, host_name_fault, overrides.tls_name);
  if (key == "data_port")
    return read_number(value, std::numeric_limits<std::uint16_t>::max(), overrides.data_port);
  if (key == "streams") return read_number(value, core::kMaxMigrationStreams, overrides.streams);
  if (key == "encrypt") return read_flag(value, overrides.encrypt);
  if (key == "post_copy") return read_flag(value, overrides.post_copy);
  if (key == "auto_converge") return read_flag(value, overrides.auto_converge);
  if (key != "compression") return "is not known; is the agent of another release?";
  if (value != "xbzrle" && value != "zstd") return "is xbzrle or zstd";
  overrides.compression =
      value == "zstd" ? MigrationCompression::zstd : MigrationCompression::xbzrle;
  return {};
}

json::object overrides_object(const core::MigrationOverrides& overrides) {
  json::object fields;
  if (!overrides.uri.empty()) fields["uri"] = overrides.uri;
  if (!overrides.data_uri.empty()) fields["data_uri"] = overrides.data_uri;
  if (overrides.data_port != 0) fields["data_port"] = std::int64_t{overrides.data_port};
  if (overrides.encrypt) fields["encrypt"] = true;
  if (!overrides.tls_name.empty()) fields["tls_name"] = overrides.tls_name;
  if (overrides.post_copy) fields["post_copy"] = *overrides.post_copy;
  if (overrides.auto_converge) fields["auto_converge"] = true;
  if (overrides.streams != 0) fields["streams"] = std::int64_t{overrides.streams};
  if (overrides.compression)
    fields["compression"] = overrides.compression == MigrationCompression::zstd ? "zstd" : "xbzrle";
  return fields;
}

}  // namespace

void put_migration(const Migration& migration, json::object& request) {
  if (!migration.mode.empty()) request["mode"] = migration.mode;
  if (migration.max_pause) request["max_pause_ms"] = whole_ms(*migration.max_pause);
  if (migration.bandwidth_mib != 0) request["bandwidth_mib"] = migration.bandwidth_mib;
  if (migration.copy_storage) request["copy_storage"] = true;
  if (auto overrides = overrides_object(migration.overrides); !overrides.empty())
    request["overrides"] = std::move(overrides);
}

Result<core::MigrationOverrides> read_overrides(const json::object& request) {
  core::MigrationOverrides overrides;
  const auto* fields = request.if_contains("overrides");
  if (fields == nullptr) return overrides;
  if (!fields->is_object()) return failure("overrides is an object");
  for (const auto& field : fields->get_object())
    if (const auto fault = read_override(field.key(), field.value(), overrides); !fault.empty())
      return failure("overrides." + std::string(field.key()) + ": " + fault);
  return overrides;
}

}  // namespace wardom::resource
