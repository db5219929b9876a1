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
namespace {

struct EntryStamp {
  std::int64_t ms{};
  uid_t uid{};
};
BOOST_DESCRIBE_STRUCT(EntryStamp, (), (ms, uid))

}  // namespace

AuditLog::AuditLog(std::string path, Mirror mirror)
    : path_(std::move(path)), mirror_(std::move(mirror)) {}

Result<void> AuditLog::append(boost::json::object entry) const {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const EntryStamp stamp{now / std::chrono::milliseconds{1}, ::getuid()};
  auto line = boost::json::serialize(mapping::overlaid(std::move(entry), stamp));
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

Outcome<RepairEntry> AuditLog::record_repair(RepairEntry entry, const std::string& subject,
                                             const std::function<Result<void>()>& write,
                                             const Progress& progress) const {
  if (auto stored = append(mapping::write_object(entry)); !stored)
    return failed("not repaired, since it cannot be put on record: " + stored.error().message);
  const auto done = write();
  entry.done = done.has_value();
  if (!done) entry.error = done.error().message;
  if (auto stored = append(mapping::write_object(entry)); !stored)
    progress(Notice::audit_failed, stored.error().message);
  if (!done) return failed(subject + ": " + done.error().message);
  return entry;
}

}  // namespace wardom::volume_admin
