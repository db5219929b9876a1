#include "libha/adapters/libvirt/running_disks.hpp"

#include <algorithm>
#include <map>
#include <utility>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "libha/adapters/libvirt/xml_tree.hpp"

namespace wardom::libvirt {
namespace {

using Disks = std::map<std::string, pugi::xml_node>;  // by target

Disks disks_of(pugi::xml_node domain) {
  Disks disks;
  for (const auto disk : domain.child("devices").children("disk"))
    disks[attribute_of(disk.child("target"), "dev")] = disk;
  return disks;
}

// Stored in the record. As a comment it is valid XML for every release, and libvirt drops it.
constexpr const char* kUndecided = "<!-- wardom: current disk image unknown -->";
constexpr const char* kDecideIt =
    "define the guest with the right image and start it with `virsh start`; if that is refused, "
    "run `wardomctl guest protect` there first; under Pacemaker, `wardomctl guest unprotect`";

// Of a <disk> or <backingStore>; empty for a drive without a medium, and for a chain's end.
std::string location_of(pugi::xml_node image) {
  const auto source = image.child("source");
  for (const char* key : {"file", "dev", "dir", "path"})
    if (source.attribute(key)) return attribute_of(source, key);
  if (source.attribute("volume"))
    return "volume " + attribute_of(source, "volume") + " of pool " + attribute_of(source, "pool");
  if (const auto address = source.child("address")) {
    std::string text = "nvme";
    for (const auto part : address.attributes()) text += std::string(":") + part.value();
    return text + "/" + attribute_of(source, "namespace");
  }
  if (!source.attribute("protocol")) return {};
  std::string hosts;
  for (const auto host : source.children("host")) {
    if (!hosts.empty()) hosts += ",";
    hosts += attribute_of(host, "name") + attribute_of(host, "socket");
    if (host.attribute("port")) hosts += ":" + attribute_of(host, "port");
  }
  return attribute_of(source, "protocol") + "://" + hosts + "/" + attribute_of(source, "name");
}

// The format of a pool volume may be left open in a definition.
bool same_image(pugi::xml_node one, pugi::xml_node other) {
  const auto location = location_of(one);
  const auto format = attribute_of(one.child("driver"), "type");
  const auto other_format = attribute_of(other.child("driver"), "type");
  return location == location_of(other) &&
         (location.empty() || format.empty() || other_format.empty() || format == other_format);
}

// From the top image down, as far as the XML spells it out.
std::vector<std::string> chain_of(pugi::xml_node disk) {
  std::vector<std::string> chain;
  for (auto image = disk; image; image = image.child("backingStore"))
    chain.push_back(location_of(image));
  return chain;
}

// libvirt trusts a <backingStore> more than the image's header, and reads the headers where the
// XML ends.
bool chain_is_stale(pugi::xml_node defined, pugi::xml_node running) {
  const auto stated = chain_of(defined);
  const auto real = chain_of(running);
  return std::mismatch(stated.begin(), stated.end(), real.begin(), real.end()).first !=
         stated.end();
}

bool is_written(pugi::xml_node disk) {
  return !disk.child("readonly") && attribute_of(disk, "device") == "disk";
}

// The backing image of `disk` that one of `disks` would write; empty if there is none.
std::string written_beneath(pugi::xml_node disk, const Disks& disks) {
  const auto chain = chain_of(disk);
  for (const auto& [target, other] : disks) {
    auto location = location_of(other);
    if (is_written(other) && !location.empty() &&
        std::find(chain.begin() + 1, chain.end(), location) != chain.end())
      return location;
  }
  return {};
}

Finding undecided_disk(const std::string& target, const std::string& top, const std::string& base) {
  return {"disk " + target + " last ran on " + top +
              ", and libvirt's definition now has its backing image " + base +
              ". That is right after a commit, and loses data otherwise: Wardom starts the guest "
              "on neither",
          kDecideIt};
}

void drop_runtime_state(pugi::xml_node device) {
  device.remove_child("mirror");
  if (!attribute_of(device.child("alias"), "name").starts_with("ua-")) device.remove_child("alias");
  device.child("target").remove_attribute("tray");
  for (auto image = device; image; image = image.child("backingStore")) {
    if (image != device) image.remove_attribute("index");
    image.child("source").remove_attribute("index");
  }
}

// A medium that only the running guest has, such as a local ISO or the cloud-init seed that
// virt-install deletes, must not keep the guest from starting where it is missing.
void make_medium_optional(pugi::xml_node disk) {
  auto source = disk.child("source");
  if (attribute_of(disk, "device") == "cdrom" && !source.attribute("startupPolicy") &&
      source.attribute("file"))
    source.append_attribute("startupPolicy") = "optional";
}

std::string address_of(pugi::xml_node device) {
  const auto address = device.child("address");
  if (!address) return {};
  std::string text = attribute_of(device.child("target"), "bus");
  if (attribute_of(address, "type") != "drive") text.clear();
  for (const auto part : address.attributes())
    if (std::string(part.name()) != "multifunction") text += std::string(" ") + part.value();
  return text;
}

bool has_iothread(pugi::xml_node domain, pugi::xml_attribute id) {
  if (const auto ids = domain.child("iothreadids"))
    return ids.find_child_by_attribute("iothread", "id", id.value());
  return id.as_uint() <= domain.child("iothreads").text().as_uint();
}

// The definition may have given the address or the boot position of a copied device to another,
// or lack its I/O thread. libvirt would refuse that XML.
void fit_in(pugi::xml_node copy, pugi::xml_node domain) {
  const auto address = address_of(copy);
  const auto order = attribute_of(copy.child("boot"), "order");
  if (domain.child("os").child("boot")) copy.remove_child("boot");
  for (const auto other : domain.child("devices").children()) {
    if (other == copy) continue;
    if (!address.empty() && address_of(other) == address) copy.remove_child("address");
    if (attribute_of(other.child("boot"), "order") == order) copy.remove_child("boot");
  }
  auto driver = copy.child("driver");
  if (const auto id = driver.attribute("iothread"); id && !has_iothread(domain, id))
    driver.remove_attribute(id);
}

// The definition, while it is being changed.
class Merge {
 public:
  explicit Merge(const std::string& defined)
      : defined_(defined), domain_(parse_domain(document_, defined)), disks_(disks_of(domain_)) {}

  pugi::xml_node domain() const { return domain_; }
  const Disks& disks() const { return disks_; }
  void add(Finding finding) { findings_.push_back(std::move(finding)); }

  // `used`: the disks that count, of the live XML `running`.
  void follow(const Disks& used, pugi::xml_node running, const std::set<std::string>& unplugged) {
    drop_unused(used, unplugged);
    for (const auto& [target, disk] : used) follow_disk(target, disk);
    if (!copies_.empty()) copy_controllers(running);
    for (const auto copy : copies_) {
      drop_runtime_state(copy);
      make_medium_optional(copy);
      fit_in(copy, domain_);
    }
  }

  Followed result() const { return {changed_ ? print_xml(document_) : defined_, findings_}; }

 private:
  void drop_unused(const Disks& used, const std::set<std::string>& unplugged) {
    std::set<std::string> in_use;
    for (const auto& [target, disk] : used)
      for (auto& location : chain_of(disk))
        if (!location.empty()) in_use.insert(std::move(location));
    for (const auto& [target, disk] : Disks(disks_)) {
      if (used.contains(target)) continue;
      const bool beneath = is_written(disk) && in_use.contains(location_of(disk));
      if (!beneath && !unplugged.contains(target)) continue;
      if (beneath)
        add({"libvirt's definition has " + location_of(disk) + " as disk " + target +
                 ", but that image belongs to another disk; Wardom restarts the guest without it",
             kCorrectIt});
      domain_.child("devices").remove_child(disk);
      disks_.erase(target);
      changed_ = true;
    }
  }

  void follow_disk(const std::string& target, pugi::xml_node used) {
    auto devices = domain_.child("devices");
    const auto found = disks_.find(target);
    if (found == disks_.end()) return copied(devices.append_copy(used));
    auto stated = found->second;
    if (stated.child("transient")) return;  // it runs on an overlay that libvirt throws away
    if (same_image(stated, used)) {
      if (!chain_is_stale(stated, used)) return;
      stated.remove_child("backingStore");
      if (const auto chain = used.child("backingStore")) stated.append_copy(chain);
      drop_runtime_state(stated);
      changed_ = true;
      return;
    }
    if (is_written(stated) || is_written(used))
      add({"disk " + target + " is " + location_of(used) + ", but libvirt's definition has " +
               location_of(stated) + "; Wardom restarts the guest on the first, `virsh start` " +
               "would use the second",
           kCorrectIt});
    found->second = devices.insert_copy_before(used, stated);
    devices.remove_child(stated);
    copied(found->second);
  }

  // Left out, libvirt would add a controller of its default model, for which the guest may have no
  // driver.
  void copy_controllers(pugi::xml_node running) {
    auto devices = domain_.child("devices");
    for (const auto controller : running.child("devices").children("controller")) {
      if (attribute_of(controller, "type") != "scsi") continue;
      const auto defined = devices.find_child([&](pugi::xml_node device) {
        return std::string(device.name()) == "controller" &&
               attribute_of(device, "type") == "scsi" &&
               attribute_of(device, "index") == attribute_of(controller, "index");
      });
      if (!defined) copied(devices.append_copy(controller));
    }
  }

  void copied(pugi::xml_node copy) {
    copies_.push_back(copy);
    changed_ = true;
  }

  static constexpr const char* kCorrectIt =
      "correct the definition with `virsh edit`; if it is meant so, shut the guest down and start "
      "it with `virsh start`";

  const std::string& defined_;
  pugi::xml_document document_;
  pugi::xml_node domain_;
  Disks disks_;
  std::vector<pugi::xml_node> copies_;
  std::vector<Finding> findings_;
  bool changed_{false};
};

// Devices other than disks are not recorded from the running guest: much of their live XML is about
// this host.
std::multiset<std::string> other_devices(pugi::xml_node domain) {
  std::multiset<std::string> names;
  for (const auto device : domain.child("devices").children()) {
    const std::string kind = device.name();
    if (kind == "interface")
      names.insert("interface " + attribute_of(device.child("mac"), "address"));
    else if (kind == "filesystem")
      names.insert("filesystem " + attribute_of(device.child("target"), "dir"));
    else if (kind == "hostdev" || kind == "memory" || kind == "tpm" || kind == "lease")
      names.insert("a <" + kind + "> device");
  }
  return names;
}

void name_the_rest(Merge& merge, pugi::xml_node running, const Disks& used) {
  const auto has = other_devices(running);
  const auto defined = other_devices(merge.domain());
  std::vector<std::string> lost;
  std::set_difference(has.begin(), has.end(), defined.begin(), defined.end(),
                      std::back_inserter(lost));
  for (const auto& device : lost)
    merge.add({"the running guest has " + device +
                   " that is not in its definition: it would be missing after a restart",
               "add it to the definition: `virsh attach-device --config`, or `virsh edit`"});
  const std::string nvram = running.child("os").child_value("nvram");
  const std::string defined_nvram = merge.domain().child("os").child_value("nvram");
  if (!nvram.empty() && !defined_nvram.empty() && nvram != defined_nvram)
    merge.add({"the guest's NVRAM is " + nvram + ", but a restart would use " + defined_nvram,
               "correct the definition with `virsh edit`"});
  for (const auto& [target, disk] : merge.disks())
    if (!used.contains(target) && is_written(disk))
      merge.add({"disk " + target + " (" + location_of(disk) +
                     ") is in the definition and not in the running guest: a restart attaches it",
                 "if that is not meant: `virsh detach-disk --config`", true});
}

// In a file that a person wrote, the device may be left out.
Disks written_disks(pugi::xml_node domain) {
  auto disks = disks_of(domain);
  std::erase_if(disks, [](const auto& one) {
    return one.second.child("readonly") || attribute_of(one.second, "device") == "cdrom";
  });
  return disks;
}

std::string digest_of(const std::string& target, pugi::xml_node disk) {
  std::string text = target + "\n" + attribute_of(disk.child("driver"), "type");
  for (const auto& location : chain_of(disk)) text += "\n" + location;
  return std::to_string(XXH3_64bits(text.data(), text.size()));
}

}  // namespace

LastRun next_run(const LastRun& before, std::string defined, std::string running) {
  pugi::xml_document documents[3];
  const auto stated = disks_of(parse_domain(documents[0], defined));
  const auto used = disks_of(parse_domain(documents[1], running));
  const auto used_before = disks_of(parse_domain(documents[2], before.running));
  LastRun run{std::move(defined), std::move(running), {}};
  for (const auto& [target, disk] : stated) {
    if (used.contains(target)) continue;
    if (used_before.contains(target) || before.unplugged.contains(target))
      run.unplugged.insert(target);
  }
  return run;
}

Followed follow_running(const LastRun& run) {
  Merge merge(run.defined);
  pugi::xml_document document;
  const auto running = parse_domain(document, run.running);
  const auto used = disks_of(running);
  merge.follow(used, running, run.unplugged);
  name_the_rest(merge, running, used);
  return merge.result();
}

std::string definition_for_target(const LastRun& run) {
  Merge merge(run.defined);
  pugi::xml_document document;
  const auto running = parse_domain(document, run.running);
  auto used = disks_of(running);
  std::erase_if(used, [&](const auto& one) {
    const bool defined =
        merge.disks().contains(one.first) && attribute_of(one.second, "device") == "disk";
    return !defined && written_beneath(one.second, merge.disks()).empty();
  });
  merge.follow(used, running, run.unplugged);
  return merge.result().xml;
}

Followed follow_stopped(const LastRun& run, const std::string& defined_now) {
  Merge merge(defined_now);
  pugi::xml_document documents[2];
  const auto then = disks_of(parse_domain(documents[0], run.defined));
  const auto running = parse_domain(documents[1], run.running);
  auto used = disks_of(running);
  const auto redefined = [&](const std::string& target) {
    const auto was = then.find(target);
    const auto is = merge.disks().find(target);
    if (was == then.end() || is == merge.disks().end())
      return (was == then.end()) != (is == merge.disks().end());
    if (!same_image(was->second, is->second)) return true;
    // Another chain beneath an image that the guest has left does not bring that image back.
    const auto ran = used.find(target);
    return (ran == used.end() || same_image(ran->second, is->second)) &&
           chain_of(was->second) != chain_of(is->second);
  };
  std::set<std::string> followed;
  bool undecided = false;
  for (const auto& [target, disk] : used) {
    const auto base = written_beneath(disk, merge.disks());
    if (base.empty() && redefined(target)) followed.insert(target);
    // Defined like that while the guest was seen running, the base is known to be outdated.
    if (base.empty() || written_beneath(disk, then) == base) continue;
    undecided = true;
    merge.add(undecided_disk(target, location_of(disk), base));
  }
  auto unplugged = run.unplugged;
  std::erase_if(unplugged, redefined);
  std::erase_if(used, [&](const auto& disk) { return followed.contains(disk.first); });
  merge.follow(used, running, unplugged);
  auto result = merge.result();
  if (undecided) {
    std::erase_if(result.findings, [](const Finding& one) { return one.remedy != kDecideIt; });
    result.xml.insert(result.xml.rfind("</domain>"), kUndecided);
  }
  return result;
}

std::optional<std::string> why_undecided(const std::string& xml) {
  if (!xml.contains(kUndecided)) return std::nullopt;
  return std::string(
             "its definition was changed to a backing image of the disk that it last ran "
             "on, and it is not known which is current; on its last host, ") +
         kDecideIt;
}

std::vector<std::string> disk_digests(const std::string& xml) {
  pugi::xml_document document;
  std::vector<std::string> digests;
  for (const auto& [target, disk] : written_disks(parse_domain(document, xml)))
    digests.push_back(digest_of(target, disk));
  return digests;
}

std::string follow_record(const std::string& named, const std::string& recorded,
                          const std::vector<std::string>& last_named) {
  Merge merge(named);
  pugi::xml_document document;
  const auto record = parse_domain(document, recorded);
  const auto stated = written_disks(merge.domain());
  auto used = written_disks(record);
  std::erase_if(used, [&](const auto& one) {
    const auto found = stated.find(one.first);
    if (found == stated.end()) return true;
    if (!last_named.empty())
      return !std::ranges::contains(last_named, digest_of(one.first, found->second));
    const auto chain = chain_of(one.second);
    return std::find(chain.begin() + 1, chain.end(), location_of(found->second)) == chain.end();
  });
  merge.follow(used, record, {});
  return merge.result().xml;
}

}  // namespace wardom::libvirt
