#include "agents/keeper/guest_files.hpp"

#include <unistd.h>

#include <sstream>
#include <string_view>
#include <tuple>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/model/revision.hpp"

namespace wardom::keeper {
namespace {

constexpr const char* kBaselineLine = "wardom guest-files 1";

// Empty: `begin` is not found.
std::string_view text_between(std::string_view text, std::string_view begin, std::string_view end) {
  const auto at = text.find(begin);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + begin.size());
  return text.substr(0, text.find(end));
}

// The top image of each disk that is written. libvirt rewrites the rest of a status file for many
// reasons.
std::string written_sources(std::string_view domain) {
  constexpr std::string_view kDisk = "<disk ";
  const auto devices = text_between(domain, "<devices>", "</devices>");
  std::string sources;
  for (auto at = devices.find(kDisk); at != std::string_view::npos;
       at = devices.find(kDisk, at + 1)) {
    const auto disk = text_between(devices.substr(at), kDisk, "</disk>");
    if (disk.contains("<readonly/>")) continue;
    const auto source = text_between(disk, "<source", ">");
    for (const char* attribute : {" file='", " dev='", " name='", " pool='", " volume='"})
      sources.append(text_between(source, attribute, "'")).append(",");
    sources += text_between(disk.substr(0, disk.find("</source>")), "<host ", ">");
  }
  return sources;
}

}  // namespace

GuestFiles::Guests GuestFiles::read_guests() {
  Guests guests;
  auto known = std::exchange(files_, {});
  for (const bool runs : {false, true}) {
    std::error_code failed;
    for (std::filesystem::directory_iterator at(runs ? paths_.status : paths_.definitions, failed),
         end;
         !failed && at != end; at.increment(failed)) {
      if (at->path().extension() != ".xml") continue;
      std::error_code gone;
      const auto written = at->last_write_time(gone);
      auto file = known[at->path()];
      if (file.written != written) {
        const auto text = proc::read_file(at->path()).value_or("");
        const auto domain = text_between(text, "<domain ", "</domstatus>");
        const auto uuid = parse_bits(text_between(domain, "<uuid>", "</uuid>"));
        if (!uuid) continue;
        file = {written, GuestId{*uuid},
                core::revision_of(runs ? written_sources(domain) : std::string(domain)).own};
      }
      auto& guest = guests[file.guest];
      (runs ? guest.disks : guest.definition) = file.digest;
      files_[at->path()] = std::move(file);
    }
  }
  return guests;
}

GuestFilter GuestFiles::compare() {
  const auto guests = read_guests();
  if (!baseline_) baseline_ = load_baseline();
  auto baseline = baseline_.value_or(guests);
  changed_ = {};
  for (const auto& [guest, now] : guests) {
    auto& then = baseline[guest];
    if (now.disks == kNone) {
      if (now.definition != then.definition) changed_.add(guest);
      continue;
    }
    if (then.disks == kNone) then = now;  // a start or an arrival was under way
    then.disks_changed = now.disks != then.disks;
  }
  for (const auto& [guest, then] : baseline)
    if (then.disks_changed) changed_.add(guest);
  if (baseline != baseline_ && !baseline.empty()) store_baseline(baseline);
  baseline_ = std::move(baseline);
  if (!changed_.empty() && ::access(paths_.marker.c_str(), F_OK) != 0)
    std::ignore = proc::replace_file(paths_.marker, "");
  return changed_;
}

GuestFilter GuestFiles::await_recording() {
  if (!changed_.empty() && ::access(paths_.marker.c_str(), F_OK) == 0) return changed_;
  // After a power cut, an old baseline would make recorded changes count as unrecorded.
  if (::unlink(paths_.baseline.c_str()) == 0) std::ignore = proc::flush_folder_of(paths_.baseline);
  baseline_.reset();
  files_.clear();
  return changed_ = {};
}

std::optional<GuestFiles::Guests> GuestFiles::load_baseline() const {
  std::istringstream in(proc::read_file(paths_.baseline).value_or(""));
  std::string word;
  if (!std::getline(in, word) || word != kBaselineLine) return std::nullopt;
  Guests guests;
  for (Digests one; in >> word >> one.definition >> one.disks >> one.disks_changed;)
    if (const auto uuid = parse_bits(word)) guests[GuestId{*uuid}] = one;
  return guests;
}

// If that fails, the baseline lasts as long as this keeper.
void GuestFiles::store_baseline(const Guests& guests) const {
  std::ostringstream out;
  out << kBaselineLine << '\n';
  for (const auto& [guest, one] : guests)
    out << to_uuid(guest) << ' ' << one.definition << ' ' << one.disks << ' ' << one.disks_changed
        << '\n';
  std::ignore = proc::replace_file(paths_.baseline, out.str(), proc::Flush::all);
}

}  // namespace wardom::keeper
