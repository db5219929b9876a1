#include "libha/admin/volume/audit_log.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "libha/base/proc/descriptor.hpp"

namespace wardom::volume_admin {

AuditLog::AuditLog(std::string path, Mirror mirror)
    : path_(std::move(path)), mirror_(std::move(mirror)) {}

Result<void> AuditLog::append(boost::json::object entry) const {
  entry["ms"] = std::chrono::duration_cast<std::chrono::milliseconds>(
                    std::chrono::system_clock::now().time_since_epoch())
                    .count();
  entry["uid"] = ::getuid();
  auto line = boost::json::serialize(entry);
  mirror_(line);
  line += "\n";
  const proc::Descriptor file(
      ::open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (file.get() >= 0 &&
      ::write(file.get(), line.data(), line.size()) == static_cast<ssize_t>(line.size()) &&
      ::fsync(file.get()) == 0)
    return success();
  const int error = errno;
  return failure(path_ + ": " + std::strerror(error));
}

Outcome<boost::json::object> AuditLog::record_repair(boost::json::object entry,
                                                     const std::string& subject,
                                                     const std::function<Result<void>()>& write,
                                                     const Progress& progress) const {
  entry["done"] = nullptr;
  if (auto stored = append(entry); !stored)
    return failed("not repaired, since it cannot be put on record: " + stored.error().message);
  const auto done = write();
  entry["done"] = done.has_value();
  if (!done) entry["error"] = done.error().message;
  if (auto stored = append(entry); !stored) progress(Notice::audit_failed, stored.error().message);
  if (!done) return failed(subject + ": " + done.error().message);
  return entry;
}

}  // namespace wardom::volume_admin
