#include "libha/adapters/libvirt/overlay_check.hpp"

#include <algorithm>
#include <filesystem>
#include <future>
#include <string_view>
#include <vector>

#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/storage_pools.hpp"
#include "libha/adapters/libvirt/xml_facts.hpp"
#include "libha/base/proc/image_header.hpp"

namespace wardom::libvirt {
namespace {

namespace fs = std::filesystem;

struct Scan {
  fs::path image;
  std::optional<fs::path> overlay{};
  // Named and dated like an overlay, but wardomd, which has no capabilities, may not read them.
  std::vector<fs::path> unreadable{};
  std::error_code failure{};  // of the storage, so that something may have been missed

  // What is missing fails the start itself; what wardomd may not see is a stated limit.
  void note(const std::error_code& error) {
    if (error && error != std::errc::no_such_file_or_directory &&
        error != std::errc::permission_denied)
      failure = error;
  }
};

// As web.snap, which is libvirt's choice, or web-snap.qcow2 for web.qcow2.
bool named_after(const fs::path& file, const fs::path& image) {
  const std::string name = file.filename();
  const std::string stem = image.stem();
  return name.starts_with(stem) && name.find_first_of(".-_", stem.size()) == stem.size();
}

// Files that are named after the image are all examined, the others for as long as is cheap.
void find_overlay(Scan& scan) {
  const auto& image = scan.image;
  std::error_code error;
  const auto written = fs::last_write_time(image, error);
  if (error || !fs::is_regular_file(image, error)) return scan.note(error);
  std::vector<fs::path> files;
  for (fs::directory_iterator at(image.parent_path(), error), end; !error && at != end;
       at.increment(error))
    files.push_back(at->path());
  scan.note(error);
  std::partition(files.begin(), files.end(),
                 [&](const fs::path& file) { return named_after(file, image); });
  const auto until = std::chrono::steady_clock::now() + kOtherOverlaysWithin;
  for (const auto& file : files) {
    const bool likely = named_after(file, image);
    if (!likely && std::chrono::steady_clock::now() > until) return;
    const bool newer = fs::is_regular_file(file, error) &&
                       fs::last_write_time(file, error) > written + kOverlayNewerBy;
    if (likely) scan.note(error);
    if (!newer) continue;
    const auto backing = proc::read_backing_name(file);
    if (!backing && likely) scan.unreadable.push_back(file);
    if (backing && !backing->empty() && fs::equivalent(file.parent_path() / *backing, image, error))
      scan.overlay = file;
  }
}

}  // namespace

OverlayCheck::OverlayCheck() : scans_(std::make_shared<JobLane>(kOverlayChecks, kOverlayChecks)) {}

std::optional<std::string> OverlayCheck::refusal(virConnectPtr conn, const GuestId& guest,
                                                 const std::string& xml) const {
  auto images = written_images(xml);
  for (const auto& volume : images.volumes) {
    auto path = path_of(conn, volume);
    if (!path)
      return "libvirt does not find its volume " + volume.pool + "/" + volume.volume + ": " +
             path.error().message;
    images.files.push_back(std::move(path).value());
  }
  if (images.files.empty()) return std::nullopt;
  const auto promise = std::make_shared<std::promise<std::vector<Scan>>>();
  auto result = promise->get_future();
  const bool taken = scans_->add(guest, [promise, files = images.files](bool now) {
    std::vector<Scan> scans;
    for (const auto& file : files) {
      auto& scan = scans.emplace_back(Scan{file});
      if (now)
        find_overlay(scan);
      else
        scan.failure = std::make_error_code(std::errc::operation_canceled);
    }
    promise->set_value(std::move(scans));
  });
  if (!taken || result.wait_for(kOverlayCheckWithin) != std::future_status::ready)
    return "the storage of its disk " + images.files.front() +
           " does not answer, so newer overlays of it cannot be ruled out; check its mount";
  for (auto& scan : result.get()) {
    if (scan.failure)
      return "the folder of its disk " + scan.image.string() + " cannot be searched for newer " +
             "overlays: " + scan.failure.message() + "; check its mount and its files";
    for (const auto& own : images.files) std::erase(scan.unreadable, fs::path(own));
    if (!scan.overlay && !scan.unreadable.empty()) {
      const auto found = overlay_among(conn, scan.image, scan.unreadable);
      if (!found)
        return "libvirt cannot tell whether " + scan.unreadable.front().string() +
               " is a newer overlay of its disk: " + found.error().message +
               ". See that libvirt's storage driver runs, or move that file to another folder";
      scan.overlay = found.value();
    }
    if (scan.overlay)
      return scan.overlay->string() + " is an overlay of its disk " + scan.image.string() +
             " and has newer data. If the guest last ran on the overlay, unprotect it, define it "
             "with that disk and protect it again; if not, move the overlay to another folder";
  }
  return std::nullopt;
}

}  // namespace wardom::libvirt
