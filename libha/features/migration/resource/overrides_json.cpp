#include "libha/features/migration/resource/overrides_json.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "libha/features/migration/resource/uris.hpp"

namespace wardom::core {

BOOST_DESCRIBE_ENUM(MigrationCompression, xbzrle, zstd)  // a resource can ask for no other
BOOST_DESCRIBE_STRUCT(MigrationOverrides, (),
                      (uri, data_uri, data_port, encrypt, tls_name, post_copy, auto_converge,
                       streams, compression))
static void json_keys(mapping::Keys<MigrationOverrides>& keys) {
  keys.omit_default()
      .limit({.least = 1}, &MigrationOverrides::data_port)
      .limit({1, kMaxMigrationStreams}, &MigrationOverrides::streams);
}

}  // namespace wardom::core

namespace wardom::resource {

void put_migration(const Migration& migration, api::MigrateRequest& request) {
  request.mode = mapping::from_word<api::MigrateMode>(migration.mode);
  if (migration.max_pause) request.max_pause_ms.emplace(whole_ms(*migration.max_pause));
  request.bandwidth_mib = migration.bandwidth_mib;
  request.copy_storage = migration.copy_storage;
  if (auto overrides = mapping::write_object(migration.overrides); !overrides.empty())
    request.overrides = std::move(overrides);
}

Result<core::MigrationOverrides> read_overrides(const api::MigrateRequest& request) {
  if (!request.overrides) return core::MigrationOverrides{};
  const auto known = mapping::Keys<core::MigrationOverrides>().take();
  for (const auto& field : *request.overrides)
    if (const std::string key(field.key());
        std::ranges::count(known, key, &mapping::Field::key) == 0)
      return failure("overrides." + key + ": is not known; is the agent of another release?");
  auto read = mapping::read<core::MigrationOverrides>(*request.overrides);
  if (!read) return failure("overrides: " + read.error().message);
  using O = core::MigrationOverrides;
  for (const auto& [member, fault_of] :
       {std::pair{&O::uri, &remote_uri_fault}, std::pair{&O::data_uri, &data_uri_fault},
        std::pair{&O::tls_name, &host_name_fault}}) {
    if (!request.overrides->contains(mapping::key_of(member))) continue;
    if (const auto fault = fault_of(read.value().*member); !fault.empty())
      return failure("overrides." + mapping::key_of(member) + ": " + fault);
  }
  return read;
}

}  // namespace wardom::resource
