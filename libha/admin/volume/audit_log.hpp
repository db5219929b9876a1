// The audit file: one JSON object a line, for every operation that rewrites the volume.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/admin/volume/outcome.hpp"
#include "libha/base/json/mapping.hpp"

namespace wardom::volume_admin {

// Of `volume repair` and `volume restore`.
struct RepairEntry {
  std::string do_, path;
  std::optional<std::string> uuid{}, cell{};
  std::optional<std::vector<std::uint64_t>> offsets{};
  std::optional<std::string> because{}, writes{};
  std::vector<boost::json::object> were{};  // superblocks that contradicted each other
  std::optional<bool> superblocks{};        // this and `cells`: what is restored
  std::optional<std::vector<std::string>> cells{};
  std::optional<bool> done{};  // none: it begins
  std::optional<std::string> error{};
};
BOOST_DESCRIBE_STRUCT(RepairEntry, (),
                      (do_, path, uuid, cell, offsets, because, writes, were, superblocks, cells,
                       done, error))
inline void json_keys(mapping::Keys<RepairEntry>& keys) {
  keys.omit_default().require(&RepairEntry::do_, &RepairEntry::path, &RepairEntry::done);
}

class AuditLog {
 public:
  // Receives every line before the file does, for a second log such as syslog.
  using Mirror = std::function<void(const std::string&)>;

  AuditLog(std::string path, Mirror mirror);

  // Adds the time and the user id, and syncs the file.
  Result<void> append(boost::json::object entry) const;

  // Runs `write` between two entries, and only if the first one is stored. Returns the second.
  // `subject` names what is written, in an error message.
  Outcome<RepairEntry> record_repair(RepairEntry entry, const std::string& subject,
                                     const std::function<Result<void>()>& write,
                                     const Progress& progress) const;

 private:
  std::string path_;
  Mirror mirror_;
};

}  // namespace wardom::volume_admin
