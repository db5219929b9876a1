#include "libha/features/health/remedies/libvirt_jobs.hpp"

#include <algorithm>
#include <pugixml.hpp>
#include <string_view>
#include <system_error>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::health {
namespace {

std::string async_job_of(pugi::xml_node status) {
  const std::string_view job = status.child("job").attribute("async").value();
  if (job.empty() || job == "none" || job == "start") return {};
  if (job == "migration out") return "migrates away";
  if (job == "migration in") return "arrives by migration";
  return "has the job \"" + input::printable(job) + "\"";
}

bool has_block_job(pugi::xml_node status) {
  const auto jobs = status.child("blockjobs");
  if (jobs.attribute("active").as_bool() || !jobs.child("blockjob").empty()) return true;
  const auto disks = status.child("domain").child("devices").children("disk");
  return std::any_of(disks.begin(), disks.end(),
                     [](pugi::xml_node disk) { return !disk.child("mirror").empty(); });
}

std::string job_of(pugi::xml_node status) {
  if (auto job = async_job_of(status); !job.empty()) return job;
  if (has_block_job(status)) return "has a block job";
  if (!status.child("backups").first_child().empty()) return "has the job \"backup\"";
  // A post-copy migration that has lost its connection waits without a job.
  if (std::string_view(status.attribute("reason").value()).starts_with("post-copy"))
    return "is in the middle of a post-copy migration";
  return {};
}

}  // namespace

Result<GuestStatus> guest_status_of(const std::string& xml) {
  pugi::xml_document document;
  const bool parsed = document.load_buffer(xml.data(), xml.size());
  const auto status = document.child("domstatus");
  const std::string_view name = status.child("domain").child_value("name");
  if (!parsed || name.empty()) return failure("is no status of a guest");
  return GuestStatus{input::printable(name), status.attribute("pid").as_int(), job_of(status)};
}

Result<std::vector<GuestStatus>> read_guest_statuses(const std::filesystem::path& folder) {
  std::vector<GuestStatus> guests;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    if (at->path().extension() != ".xml") continue;
    const auto file = input::printable(at->path().native());
    const auto xml = proc::read_file(at->path());
    if (!xml) return failure(file + " cannot be read");
    auto guest = guest_status_of(*xml);
    if (!guest) return failure(file + " " + guest.error().message);
    guests.push_back(std::move(guest).value());
  }
  if (error) return failure(folder.native() + " cannot be read (" + error.message() + ")");
  std::ranges::sort(guests, {}, &GuestStatus::name);
  return guests;
}

}  // namespace wardom::health
