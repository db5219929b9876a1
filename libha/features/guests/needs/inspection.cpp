#include "libha/features/guests/needs/inspection.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "libha/adapters/libvirt/guestxml/bindings.hpp"
#include "libha/adapters/libvirt/guestxml/disk_sources.hpp"
#include "libha/base/proc/image_header.hpp"
#include "libha/base/proc/logical_volumes.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/named_disk.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/devices/device_binder.hpp"
#include "libha/features/guests/disks/block_identity.hpp"
#include "libha/features/guests/disks/guest_disks.hpp"
#include "libha/features/guests/needs/ceph_disks.hpp"
#include "libha/features/guests/needs/drbd_disks.hpp"
#include "libha/features/guests/needs/kernel_facts.hpp"
#include "libha/features/guests/needs/libvirt_facts.hpp"
#include "libha/features/guests/needs/path_probe.hpp"
#include "libha/features/guests/needs/recorded_images.hpp"

namespace wardom::needs {
namespace {

using guestxml::LocalKind;
using guestxml::LocalThing;

constexpr std::size_t kMaxChainDepth = 200;  // libvirt's limit
constexpr std::size_t kMaxUnsafeNamed = 8;
constexpr Duration kUnseenDeviceAgain = std::chrono::seconds{30};
constexpr Duration kDrbdAgain = std::chrono::minutes{1};  // its hosts may change

bool listed(const std::vector<std::string>& list, const std::string& word) {
  return std::ranges::contains(list, word);
}

std::string folder_of(const std::string& path) { return std::filesystem::path(path).parent_path(); }

// An id as a need of that kind, cut to fit.
std::string fact(std::string_view kind, const std::string& id) {
  return std::string(first_bytes(need::make(kind, id), kMaxOfferBytes));
}

std::string checked_need(const std::string& xml) {
  const auto hash = guestxml::definition_hash(xml);
  std::ostringstream text;
  text << need::kChecked << std::hex << (hash ? hash.value() : 0);
  return text.str();
}

bool is_state(const LocalThing& thing) {
  return thing.kind == LocalKind::vtpm || thing.kind == LocalKind::nvram;
}

// Others (devices, sockets, pipes) are of one host even where their name is on shared storage.
bool holds_data(LocalKind kind) {
  return kind != LocalKind::host_device && kind != LocalKind::char_device;
}

bool may_be_pooled(const LocalThing& thing) {
  return thing.severity == guestxml::Severity::blocking &&
         (thing.name.starts_with("pci:") || thing.name.starts_with("usb:") ||
          thing.name.starts_with("mdev:"));
}

std::string how_to_pool(const Site& site, const std::string& name) {
  const auto id = name.substr(name.find(':') + 1);
  for (const auto& device : devices::scan_devices(site.sysfs))
    if (!device.refusal.empty() && (listed(device.addresses, id) || device.usb_address == id))
      return "remove it from the definition; no device pool takes it, since it " + device.refusal;
  return "put it into one [[device_pool]] of wardom.toml, or remove it from the definition; "
         "`wardomctl device list --all` shows this host's devices and their pools";
}

bool is_cdrom(const LocalThing& thing, const std::vector<guestxml::Image>& images) {
  return std::ranges::any_of(images,
                             [&](const auto& one) { return one.cdrom && one.path == thing.path; });
}

// NFS checks the owner at each write, and cannot remember the earlier one for libvirt.
Finding owner_remark(const guestxml::Image& image) {
  return {"owner:" + image.disk,
          "disk " + image.disk +
              " is on NFS, and libvirt gives its image to root whenever a QEMU of the guest ends: "
              "after a failed migration or start, the one that runs on can get I/O errors",
          "give the image to QEMU's user, and its <source> <seclabel model='dac' relabel='no'/>"};
}

std::string how_to_share(const LocalThing& thing, const std::vector<guestxml::Image>& images) {
  const std::string declare = "list it under guests.shared_paths in wardom.toml";
  if (thing.kind == LocalKind::block || thing.path.starts_with("/dev/"))
    return "if it is the same device on every host, " + declare;
  if (is_state(thing))
    return "mount " + folder_of(thing.path) + " from shared storage on every host";
  if (is_cdrom(thing, images))
    return "eject it, move it to shared storage, or give its <source> startupPolicy='optional'";
  return "move it to shared storage; if it is there already, " + declare;
}

class Inspector {
 public:
  Inspector(const Site& site, const Subject& subject, guestxml::Bindings bindings)
      : site_(site),
        subject_(subject),
        bindings_(std::move(bindings)),
        probe_(site),
        drbd_(site, subject.recorded) {
    report_.name = bindings_.guest.name;
    report_.guest = bindings_.guest.uuid;
  }

  Report run(const std::vector<LocalThing>& things) && {
    for (const auto& thing : things) judge(thing, false);
    for (const auto& thing : bindings_.things) judge(thing, true);
    for (const auto& image : bindings_.images) follow(image);
    if (subject_.host != kNoHost) bind_to_local_images();
    judge_ceph();
    judge_drbd();
    for (const auto& thing : things) need_waived_device(thing);
    need_same_block_devices();
    need_virtual_functions();
    collect_needs();
    return std::move(report_);
  }

 private:
  // ---- findings

  static Finding finding(const LocalThing& thing, std::string why, std::string fix) {
    return {thing.name, std::move(why), std::move(fix), std::string(to_text(thing.kind)),
            thing.where};
  }

  void remark(Finding finding) {
    if (!std::ranges::contains(report_.remarks, finding.id, &Finding::id))
      report_.remarks.push_back(std::move(finding));
  }

  bool waives(const std::string& id) {
    if (!listed(subject_.waive, id)) return false;
    if (!listed(report_.waived, id)) report_.waived.push_back(id);
    return true;
  }

  bool tolerates(const std::string& id, bool beyond_xml) {
    const bool tolerated = subject_.tolerance == Tolerance::all ||
                           (subject_.tolerance == Tolerance::beyond_xml && beyond_xml) ||
                           listed(subject_.recorded, fact(need::kAccepted, id));
    if (tolerated) vital_.push_back(fact(need::kAccepted, id));
    return tolerated;
  }

  void refuse(const LocalThing& thing, Finding finding, bool beyond_xml) {
    if (thing.severity == guestxml::Severity::informational) return remark(std::move(finding));
    if (waives(finding.id))
      finding.why = "waived: " + finding.why;
    else if (!tolerates(finding.id, beyond_xml))
      return report_.refusals.push_back(std::move(finding));
    remark(std::move(finding));
  }

  void no_answer(const LocalThing& thing, const std::string& who, const char* fix) {
    auto found =
        finding(thing, thing.why + ": cannot be checked, " + who + " does not answer", fix);
    if (thing.severity == guestxml::Severity::informational || waives(thing.name))
      return remark(std::move(found));
    report_.incomplete = true;
    report_.refusals.push_back(std::move(found));
  }

  // ---- things

  void judge(const LocalThing& thing, bool beyond_xml) {
    if (!judged_.insert(thing.name).second) return;
    if (thing.kind == LocalKind::pool_volume) return judge_volume(thing);
    if (thing.kind == LocalKind::secret) return judge_secret(thing);
    if (!thing.path.empty()) return judge_path(thing, beyond_xml);
    if (may_be_pooled(thing))
      return refuse(thing, finding(thing, thing.why, how_to_pool(site_, thing.name)), beyond_xml);
    const bool blocks = thing.severity == guestxml::Severity::blocking;
    const char* fix = thing.name.starts_with("manager:")
                          ? "leave its recovery to that manager; Wardom can report dead hosts to "
                            "it, see [[report]] in wardom.toml(5)"
                      : thing.name.starts_with("listen:") ? "listen on 0.0.0.0, 127.0.0.1 or a "
                                                            "libvirt network"
                      : blocks                            ? "remove it from the definition"
                                                          : "";
    refuse(thing, finding(thing, thing.why, fix), beyond_xml);
  }

  void judge_secret(const LocalThing& thing) {
    if (!waives(thing.name)) more_.push_back(thing.name);
    remark(finding(thing, thing.why, "`virsh secret-define` and `virsh secret-set-value` there"));
  }

  void no_answer_at(const LocalThing& thing, const PathFacts& facts) {
    no_answer(thing, "the file system at " + facts.mount.point,
              "repair that mount, then try again");
  }

  void refuse_local(const LocalThing& thing, const PathFacts& facts, bool beyond_xml) {
    local_.insert(thing.name);
    auto why = thing.why + "; " + thing.path;
    const bool device = thing.path.starts_with("/dev/");
    if (facts.resolved != thing.path && !device) why += " leads to " + facts.resolved + ", which";
    why += device || facts.mount.type.empty()
               ? " is not known to be shared"
               : " is on this host's " + facts.mount.type + " at " + facts.mount.point;
    const bool by_link = guestxml::is_below(thing.path, site_.shared_paths);
    auto fix = drbd_.remedy_for(thing.path, how_to_share(thing, bindings_.images));
    refuse(thing,
           holds_data(thing.kind) ? finding(thing, std::move(why), std::move(fix))
                                  : finding(thing, thing.why, "remove it from the definition"),
           beyond_xml || by_link);
  }

  void judge_path(const LocalThing& thing, bool beyond_xml) {
    const auto& path = thing.path;
    const auto facts = probe_.look(path);
    if (facts.presence == Presence::no_answer) return no_answer_at(thing, facts);
    if (holds_data(thing.kind) && drbd_.take(path, facts.resolved)) return;
    const bool blocks = thing.severity == guestxml::Severity::blocking;
    const bool detected = facts.mount.is_shared() && (holds_data(thing.kind) || !blocks);
    const auto of_folder = need::make(need::kShared, folder_of(path));
    const auto of_itself = need::make(need::kShared, path);
    const bool was_shared =
        (listed(subject_.recorded, of_folder) || listed(subject_.recorded, of_itself)) &&
        (facts.presence != Presence::present || probe_.is_exported(facts));
    if (!detected && !was_shared && !probe_.is_declared(path, facts))
      return refuse_local(thing, facts, beyond_xml);
    if (!blocks) return;
    if (path.starts_with("/dev/")) return need_device(thing);
    if (holds_data(thing.kind)) need_mount(path, facts, detected);
    if (is_state(thing)) return need_state(thing);
    const bool disk = thing.where.contains("/disk");
    more_.push_back(need::make(disk ? need::kDisk : need::kPath, path));
    if (facts.presence == Presence::absent)
      remark(finding(thing, thing.why + ": it does not exist on this host",
                     is_cdrom(thing, bindings_.images)
                         ? "mount its storage, or put the file back; if the guest does not need "
                           "this medium, an empty file lets it start: `touch " +
                               shell_word(path) + "`"
                         : "create it, or mount its storage"));
  }

  // Where a mount is missing, an old file may lie beneath it. So a mount that was seen once stays a
  // need, also while it is missing here.
  void need_mount(const std::string& path, const PathFacts& facts, bool detected) {
    const auto folder = folder_of(path);
    const auto is_of_path = [&](const std::string& one) {
      return (one.starts_with(need::kShared) || one.starts_with(need::kMounted)) &&
             (one.ends_with(":" + folder) || one.ends_with(":" + path));
    };
    const auto before = vital_.size();
    std::ranges::copy_if(subject_.recorded, std::back_inserter(vital_), is_of_path);
    const auto mounted = [&] {
      return probe_.look(folder).mount.id == facts.mount.id ? folder : path;
    };
    if (detected || probe_.is_declared_mount(path, facts))
      vital_.push_back(need::make(need::kShared, mounted()));
    else if (vital_.size() == before && facts.mount.point != "/" && !facts.mount.type.empty())
      vital_.push_back(need::make(need::kMounted, facts.mount.type + ":" + mounted()));
  }

  // A guest from before devices were looked for may rely on a hook that activates them.
  void need_device(const LocalThing& thing) {
    const bool predates = subject_.tolerance == Tolerance::all;
    const auto accepted = fact(need::kAccepted, thing.name);
    if (predates || listed(subject_.recorded, accepted)) return vital_.push_back(accepted);
    if (waives(thing.name))
      return remark(finding(thing, "waived: other hosts are not asked whether they have it", ""));
    more_.push_back(need::make(need::kDevice, thing.path));
    if (proc::logical_volume_at(thing.path, site_.lvm_root)) return;  // the hook activates it
    remark(finding(
        thing, thing.why + ": only a host on which it is active can take the guest",
        "keep it active on every host; if a libvirt hook activates it, --waive " + thing.name));
  }

  // An address names a slot, in which another host may have its own disk controller.
  void need_waived_device(const LocalThing& thing) {
    if (thing.kind != LocalKind::host_device || !listed(report_.waived, thing.name)) return;
    const auto identity = "identity:" + thing.name;
    const bool by_path = local_.contains(thing.name);
    if ((!by_path && !has_model(thing.name)) || waives(identity)) return;
    vital_.push_back(by_path ? need::make(need::kPath, thing.path)
                             : need::make(need::kHostDevice, thing.name + "=" + model(thing.name)));
    remark({identity, "only a host that has such a device there can take the guest",
            "if any device will do, or a libvirt hook makes it, also give --waive " + identity});
  }

  // A network that was seen to have them stays so: a guest that is off may be held anywhere.
  void need_virtual_functions() {
    const auto networks = devices::function_networks(site_.network_dir);
    const auto seen = need::amounts(subject_.recorded, need::kVirtualFunctions);
    if (networks.empty() && seen.empty()) return;
    for (const auto& [name, count] : guestxml::interfaces_by_network(subject_.xml))
      if (seen.contains(name) ||
          std::ranges::contains(networks, name, &guestxml::FunctionNetwork::name))
        vital_.push_back(need::make(need::kVirtualFunctions, name + "=" + std::to_string(count)));
  }

  // Another host may have a disk of its own by that name. A device that was seen once stays.
  void need_same_block_devices() {
    const auto guest = guestdisks::disks_of(subject_.xml).value_or(guestdisks::GuestDisks{});
    for (const auto& disk : guest.disks) {
      const auto& path = disk.source;
      const auto is_waived = [&](const std::string& name) {
        return local_.contains(name) && listed(report_.waived, name);
      };
      const bool is_device =
          is_waived("block:" + path) || (path.starts_with("/dev/") && is_waived("file:" + path));
      if (!guestdisks::is_written(disk) || !is_device || waives("identity:" + path)) continue;
      const auto seen = std::ranges::find_if(subject_.recorded, [&](const std::string& one) {
        return one.starts_with(need::kSameDevice) && one.ends_with("=" + path);
      });
      if (seen != subject_.recorded.end())
        vital_.push_back(*seen);
      else if (const auto id = guestdisks::device_identity(path, site_.sysfs))
        vital_.push_back(need::make(need::kSameDevice, *id + "=" + path));
      else
        continue;
      remark({"identity:" + path, "the guest starts on no host that has another device there",
              "if any device will do, as for swap, also give --waive identity:" + path});
    }
  }

  // A model that was seen once stays: a guest that is off may be held, and checked, anywhere.
  std::string model(const std::string& name) {
    for (const auto& one : subject_.recorded)
      if (const auto device = need::host_device(one);
          device && device->name == name && device->model != need::kUnseenModel)
        return device->model;
    if (const auto seen = model_of(site_, name)) return *seen;
    report_.again = std::min(report_.again.value_or(kUnseenDeviceAgain), kUnseenDeviceAgain);
    return std::string(need::kUnseenModel);
  }

  // State that was seen once stays a need. Of a TPM, the file that holds it, where that can be
  // seen.
  void need_state(const LocalThing& thing) {
    for (const auto& path : need::names(subject_.recorded, need::kState))
      if (path == thing.path || path.starts_with(thing.path + "/"))
        return vital_.push_back(need::make(need::kState, path));
    if (thing.kind == LocalKind::vtpm)
      for (const char* file :
           {"/tpm2/tpm2-00.permall", "/tpm1.2/tpm-00.permall", "/tpm2-00.permall"})
        if (probe_.look(thing.path + file).presence == Presence::present)
          return vital_.push_back(need::make(need::kState, thing.path + file));
    const bool exists = probe_.look(thing.path).presence != Presence::absent;
    vital_.push_back(need::make(exists ? need::kState : need::kNewState, thing.path));
  }

  void judge_volume(LocalThing thing) {
    const auto name = thing.name.substr(need::kVolume.size());
    const auto pool_name = name.substr(0, name.find('/'));
    const auto answer = ask_pool(site_, pool_name);
    if (!answer.answered)
      return no_answer(thing, "libvirtd", "check it on a host that has the pool and runs libvirtd");
    const bool was_shared = listed(subject_.recorded, thing.name);
    const auto pool = answer.pool.value_or(guestxml::Pool{});
    if (!pool.folder.empty()) {
      thing.path = pool.folder + name.substr(pool_name.size());
      volume_paths_[name] = thing.path;
    }
    if (!pool.remote && !was_shared) {
      if (thing.path.empty())
        return refuse(thing,
                      finding(thing,
                              thing.why + "; pool " + pool_name +
                                  (answer.pool ? " is of type " + pool.type + ", which may be local"
                                               : " is not defined on this host"),
                              "define the pool on shared storage on every host"),
                      false);
      const auto facts = probe_.look(thing.path);
      if (facts.presence == Presence::no_answer) return no_answer_at(thing, facts);
      if (!facts.mount.is_shared() && !probe_.is_declared(thing.path, facts))
        return refuse_local(thing, facts, false);
    }
    if (thing.severity == guestxml::Severity::blocking && !waives(thing.name))
      more_.push_back(thing.name);
  }

  // A guest that is protected already is not suspended for its user's rights.
  void judge_ceph() {
    auto check = check_ceph_disks(site_, subject_);
    vital_.insert(vital_.end(), check.needs.begin(), check.needs.end());
    for (auto& one : check.remarks) remark(std::move(one));
    const bool is_new = subject_.tolerance == Tolerance::none && subject_.recorded.empty();
    for (const auto& one : check.stuck_locks)
      if (is_new && !waives(one.id))
        report_.refusals.push_back(one);
      else
        remark(one);
    report_.again = check.again;
  }

  // A guest that is protected already is not suspended: its record stops naming the other copy.
  void judge_drbd() {
    const auto needs = drbd_.needs();
    if (needs.empty()) return;
    vital_.insert(vital_.begin(), needs.begin(), needs.end());
    for (auto& one : drbd_.remarks()) remark(std::move(one));
    const bool is_new = !need::has_kind(subject_.recorded, need::kDrbd);
    for (const auto& one : drbd_.faults())
      (is_new ? report_.refusals : report_.remarks).push_back(one);
    report_.again = std::min(report_.again.value_or(kDrbdAgain), kDrbdAgain);
  }

  // ---- images

  void follow(const guestxml::Image& image) {
    const auto path = image.volume.empty() ? image.path : volume_paths_[image.volume];
    if (!path.starts_with('/')) return;
    if (image.written) {
      const auto mount = probe_.look(path).mount;
      note_file_system(mount);
      if (site_.changes_owners && image.relabeled && mount.type.starts_with("nfs"))
        remark(owner_remark(image));
      written_.insert(image.volume.empty() ? "file:" + path : "volume:" + image.volume);
    }
    follow_chain(image, path);
  }

  // A file of that name on another host is not this disk. It binds for as long as it is waived:
  // also beneath a snapshot, or while it cannot be checked.
  void bind_to_local_images() {
    bool bound = false;
    for (const auto& thing : subject_.waive) {
      const auto reason = fact(need::kLocalImage, thing);
      const auto name = thing.substr(thing.find(':') + 1);
      const bool has_data = written_.contains(thing) && local_.contains(thing);
      if ((!has_data && !listed(subject_.recorded, reason)) || name.starts_with("/dev/") ||
          !waives(thing) || waives("identity:" + name))
        continue;
      bound = true;
      vital_.insert(vital_.begin(), reason);
      remark({"identity:" + name, "it is not shared, so the guest starts on no other host",
              "if any file of that name will do, as for swap, also give --waive identity:" + name});
    }
    if (bound)
      vital_.insert(vital_.begin(), need::make(need::kBound, std::to_string(subject_.host.value)));
  }

  void note_file_system(const proc::Mount& mount) {
    if (mount.is_network()) vital_.push_back(need::make(need::kFileSystem, mount.type));
    if (const auto keeper = mount.lock_keeper(); !keeper.empty()) {
      vital_.push_back(need::make(need::kImageLock, keeper));
      remark(image_lock_remark(keeper));
    }
  }

  // The header comes before libvirt's pool, which knows the chain as of its last refresh.
  std::optional<proc::ImageHeader> header_of(const std::string& path, const std::string& format) {
    if (format == "raw" || format == "iso") return proc::ImageHeader{};
    const auto facts = probe_.look(path, proc::kImageHeaderBytes);
    if (facts.is_missing()) return proc::ImageHeader{};  // judge_path() has said so
    if (!facts.head.empty() && (format.empty() || format.starts_with("qcow")))
      return proc::read_image_header(facts.head);
    const auto backing = ask_backing(site_, path);
    if (!backing) return std::nullopt;
    return proc::ImageHeader{backing->path, backing->format, {}};
  }

  // libvirt puts the chain into the XML of a running guest only, and a data file not even there.
  void follow_chain(const guestxml::Image& image, std::string path) {
    const auto beneath = [&](const std::string& file, const char* role) {
      const auto kind = file.starts_with("/dev/") ? LocalKind::block : LocalKind::file;
      judge(
          {kind, image.optional ? guestxml::Severity::informational : guestxml::Severity::blocking,
           std::string(to_text(kind)) + ":" + file, "domain/devices/disk[" + image.disk + "]",
           "disk " + image.disk + ", " + role + " of " + path, file},
          true);
    };
    auto format = image.format;
    std::set<std::string> seen;
    while (seen.size() < kMaxChainDepth && seen.insert(path).second) {
      const auto header = header_of(path, format);
      if (!header && !image.open_end) return;
      if (!header) break;
      if (const auto data = proc::referred_path(path, header->data_file); !data.empty()) {
        beneath(data, "data file");
        if (image.written && seen.size() == 1) written_.insert("file:" + data);
      }
      const auto next = proc::referred_path(path, header->backing);
      if (next.empty() || !image.open_end) return;
      beneath(next, "backing file");
      path = next;
      format = header->backing_format;
    }
    remark({"chain:" + path, "what is beneath this image of disk " + image.disk + " cannot be read",
            "it is checked when the guest runs; `qemu-img info -U --backing-chain` shows it"});
  }

  // ---- needs, the most important first

  void collect_needs() {
    need::Needs wanted{checked_need(subject_.xml)};
    wanted.insert(wanted.end(), bindings_.needs.begin(), bindings_.needs.end());
    wanted.insert(wanted.end(), vital_.begin(), vital_.end());
    for (const auto& one : subject_.recorded)
      if (one.starts_with(need::kNamedDisk)) wanted.push_back(one);
    auto of_xml = bindings_.guest.needs;
    if (!bindings_.cpu.xml.empty())
      std::erase_if(of_xml, [](const auto& one) { return one.starts_with(need::kCpuModel); });
    std::ranges::stable_partition(of_xml,
                                  [](const auto& one) { return !one.starts_with(need::kDisk); });
    const auto disks =
        std::ranges::find_if(of_xml, [](const auto& one) { return one.starts_with(need::kDisk); });
    wanted.insert(wanted.end(), of_xml.begin(), disks);
    std::ranges::stable_partition(more_, [&](const auto& one) { return !listed(of_xml, one); });
    if (site_.other_domains)
      std::ranges::copy(images_to_record(site_, subject_).needs(), std::back_inserter(wanted));
    wanted.insert(wanted.end(), more_.begin(), more_.end());
    wanted.insert(wanted.end(), disks, of_xml.end());
    report_.needs = need::fit(wanted, report_.guest);
    if (need::has_kind(report_.needs, need::kRest))
      remark({"needs",
              "it has more or longer needs than its record holds (" + std::to_string(kMaxNeeds) +
                  " of " + std::to_string(kMaxOfferBytes) +
                  " bytes): hosts read the others from its XML",
              "`wardomctl whatif` cannot name those; look at the host that it rejects"});
  }

  const Site& site_;
  const Subject& subject_;
  guestxml::Bindings bindings_;
  PathProbe probe_;
  DrbdDisks drbd_;
  Report report_;
  std::set<std::string> judged_;
  std::set<std::string> local_;  // those of them that are on this host's own storage
  std::set<std::string> written_;
  std::map<std::string, std::string> volume_paths_;
  need::Needs vital_;  // that no other host can derive from the XML
  need::Needs more_;
};

}  // namespace

Result<Report> inspect(const Site& site, const Subject& subject) {
  BOOST_OUTCOME_TRY(auto bindings, guestxml::read_bindings(subject.xml));
  BOOST_OUTCOME_TRY(auto things, guestxml::host_local_things(subject.xml, {}));
  auto report = Inspector(site, subject, std::move(bindings)).run(things);
  report.network_disks = guestxml::network_disks(subject.xml);
  return report;
}

bool is_checked(const need::Needs& needs, const std::string& xml) {
  return listed(needs, checked_need(xml));
}

need::Needs suspend(const Report& report, HostId host) {
  need::Needs wanted{need::make(need::kSuspended, std::to_string(host.value)),
                     std::string(need::kSuspendedForOld)};
  for (std::size_t i = 0; i < report.refusals.size() && i < kMaxUnsafeNamed; ++i)
    wanted.push_back(fact(need::kUnsafe, report.refusals[i].id));
  auto rest = report.needs;
  std::ranges::stable_partition(rest, [](const auto& one) {
    return !one.starts_with(need::kDisk) && !one.starts_with(need::kDevice) &&
           !one.starts_with(need::kVolume);
  });
  wanted.insert(wanted.end(), rest.begin(), rest.end());
  return need::fit(wanted, report.guest);
}

Finding image_lock_remark(const std::string& keeper) {
  const auto id = need::make(need::kImageLock, keeper);
  if (keeper == "nfs4")
    return {id,
            "images are on NFSv4: a restart waits until the server has dropped the dead host's "
            "image locks, which is at once where Wardom can release them, and else at the end of "
            "their lease (90 s as a rule)",
            "run `wardomctl doctor`, which tries the release with this server"};
  return {id,
          "images are on NFSv3: the server keeps a dead host's image locks until that host "
          "returns, and no other host can start the guest before",
          "mount with vers=4.2 or 4.1; or keep NFSv3 and mount with nolock on all hosts, which "
          "leaves it to Wardom alone to prevent a second writer, as on a SAN"};
}

std::string refusal_text(const Report& report) {
  std::string text = report.name + " names things of this host, and would not run elsewhere, or " +
                     "with other data:";
  for (const auto& one : report.refusals)
    text += "\n  " + one.id + "  (" + one.kind + ", at " + one.where + "): " + one.why +
            "\n    do: " + one.fix;
  return text + "\nor accept each with --waive NAME";
}

}  // namespace wardom::needs
