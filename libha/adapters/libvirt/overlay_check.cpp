#include "libha/adapters/libvirt/overlay_check.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <future>
#include <map>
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
  std::string stem{image.stem()};
  fs::file_time_type written{};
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
bool named_after(std::string_view name, std::string_view stem) {
  return name.starts_with(stem) && name.find_first_of(".-_", stem.size()) == stem.size();
}

// Reads `file` at most once for all images.
void examine(const fs::path& file, const std::vector<Scan*>& scans) {
  std::error_code failure;
  const bool regular = fs::is_regular_file(file, failure);
  const auto written = regular ? fs::last_write_time(file, failure) : fs::file_time_type::min();
  const auto is_older = [&](const Scan* scan) { return written > scan->written + kOverlayNewerBy; };
  const auto backing =
      std::ranges::any_of(scans, is_older) ? proc::read_backing_name(file) : std::nullopt;
  const std::string name = file.filename();
  for (auto* scan : scans) {
    const bool likely = named_after(name, scan->stem);
    if (likely) scan->note(failure);
    if (!is_older(scan)) continue;
    if (!backing && likely) scan->unreadable.push_back(file);
    std::error_code ignored;
    if (backing && !backing->empty() &&
        fs::equivalent(file.parent_path() / *backing, scan->image, ignored))
      scan->overlay = file;
  }
}

// Files that are named after an image are all examined, the others for `budget`.
void search_folder(const fs::path& folder, const std::vector<Scan*>& scans,
                   std::chrono::microseconds budget) {
  std::error_code error;
  std::vector<fs::path> files;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    files.push_back(at->path());
  for (auto* scan : scans) scan->note(error);
  const auto others = std::partition(files.begin(), files.end(), [&](const fs::path& file) {
    const std::string name = file.filename();
    return std::ranges::any_of(scans,
                               [&](const Scan* one) { return named_after(name, one->stem); });
  });
  for (auto file = files.begin(); file != others; ++file) examine(*file, scans);
  const auto until = std::chrono::steady_clock::now() + budget;
  for (auto file = others; file != files.end() && std::chrono::steady_clock::now() <= until; ++file)
    examine(*file, scans);
}

void find_overlays(std::vector<Scan>& scans) {
  std::map<fs::path, std::vector<Scan*>> folders;
  for (auto& scan : scans) {
    std::error_code error;
    scan.written = fs::last_write_time(scan.image, error);
    if (!error && fs::is_regular_file(scan.image, error))
      folders[scan.image.parent_path()].push_back(&scan);
    scan.note(error);
  }
  for (const auto& [folder, own] : folders) {
    const std::chrono::microseconds share = kAllOtherOverlaysWithin;
    const auto each =
        std::min<std::chrono::microseconds>(kOtherOverlaysWithin, share / std::ssize(scans));
    search_folder(folder, own, each * std::ssize(own));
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
      if (!now) scan.failure = std::make_error_code(std::errc::operation_canceled);
    }
    if (now) find_overlays(scans);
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
