// The audit file: one JSON object a line, for every operation that rewrites the volume.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <string>

#include "libha/admin/volume/outcome.hpp"

namespace wardom::volume_admin {

class AuditLog {
 public:
  // Receives every line before the file does, for a second log such as syslog.
  using Mirror = std::function<void(const std::string&)>;

  AuditLog(std::string path, Mirror mirror);

  // Adds the time and the user id, and syncs the file.
  Result<void> append(boost::json::object entry) const;

  // Runs `write` between two entries, and only if the first one is stored. Returns the second.
  // `subject` names what is written, in an error message.
  Outcome<boost::json::object> record_repair(boost::json::object entry, const std::string& subject,
                                             const std::function<Result<void>()>& write,
                                             const Progress& progress) const;

 private:
  std::string path_;
  Mirror mirror_;
};

}  // namespace wardom::volume_admin
