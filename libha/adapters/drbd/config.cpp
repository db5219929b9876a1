#include "libha/adapters/drbd/config.hpp"

#include <boost/outcome/try.hpp>
#include <pugixml.hpp>
#include <sstream>

#include "libha/adapters/drbd/tools.hpp"

namespace wardom::drbd {
namespace {

// A host's volume overrides a connection, which overrides the resource. The dump repeats what is
// inherited from `common`. DRBD 8.4 and 9 have some options in different sections.
std::string option_of(pugi::xml_node resource, pugi::xml_node volume, const char* name) {
  for (const auto scope : {volume, resource.child("connection"), resource})
    for (const auto section : scope.children("section"))
      if (const auto option = section.find_child_by_attribute("option", "name", name))
        return option.attribute("value").as_string("yes");
  return {};
}

void add_faults(pugi::xml_node resource, pugi::xml_node host, api::DrbdConfig& config) {
  const auto option = [&](const char* name) { return option_of(resource, {}, name); };
  const std::string place = resource.attribute("conf-file-line").value();
  const auto fault = [&](std::string what, const std::string& change) {
    config.faults.push_back({std::move(what), change + (place.empty() ? "" : " (" + place + ")") +
                                                  " on both hosts, and run `drbdadm adjust " +
                                                  config.name + "` there"});
  };
  if (config.hosts.size() != kReplicaHosts)
    fault("has " + std::to_string(config.hosts.size()) + " hosts",
          "give the resource two `on` sections");
  if (const auto protocol = option("protocol"); !protocol.empty() && protocol != "C")
    fault("has protocol " + protocol + ", which acknowledges writes that the peer lacks",
          "set `net { protocol C; }` in the resource");
  bool fences = true;
  for (const auto volume : host.children("volume"))
    fences = fences && option_of(resource, volume, "fencing") == "resource-and-stonith";
  if (!fences)
    fault("goes on writing when it loses its peer, before that is recorded",
          "add `disk { fencing resource-and-stonith; }`, with DRBD 9 under `net`, to the resource");
  if (!has_wardoms_handler(config))
    fault("does not call Wardom's fence handler", "add `handlers { fence-peer \"" +
                                                      std::string(kProgram) +
                                                      " fence-peer\"; }` to the resource");
  if (const auto allowed = option("allow-two-primaries"); !allowed.empty() && allowed != "no")
    fault("always allows two primaries, which Wardom does only during a migration",
          "remove `allow-two-primaries` from the resource");
  for (const char* name : {"after-sb-0pri", "after-sb-1pri", "after-sb-2pri"})
    if (const auto policy = option(name); !policy.empty() && policy != "disconnect" &&
                                          policy != "discard-zero-changes" && policy != "consensus")
      fault("may discard the current copy after a split brain",
            "remove `" + std::string(name) + " " + policy + "` from the resource");
  if (option("rr-conflict") == "violently")
    fault("may overwrite the disks of a running guest",
          "remove `rr-conflict violently` from the resource");
}

// `on a b { }` has several. Of those `preferred`, or else the first.
std::string name_of(pugi::xml_node host, const std::string& preferred) {
  std::istringstream names(host.attribute("name").value());
  std::string first;
  names >> first;
  for (std::string name; names >> name;)
    if (name == preferred) return name;
  return first;
}

// DRBD 9 leaves that element open.
std::string without_templates(std::string_view xml) {
  std::istringstream lines{std::string(xml)};
  std::string kept;
  for (std::string line; std::getline(lines, line);)
    if (!line.contains("<template ") && !line.contains("</template>")) kept += line + '\n';
  return kept;
}

// With the links that udev makes while it is up.
void add_devices(pugi::xml_node host, api::DrbdConfig& config) {
  const auto by_name = "/dev/drbd/by-res/" + config.name;
  config.devices.push_back(by_name);
  for (const auto volume : host.children("volume")) {
    const auto device = volume.child("device");
    config.devices.push_back(by_name + "/" + volume.attribute("vnr").value());
    config.devices.push_back(std::string("/dev/drbd") + device.attribute("minor").value());
    if (config.devices.back() != device.child_value())
      config.devices.emplace_back(device.child_value());
  }
}

}  // namespace

Result<std::vector<api::DrbdConfig>> parse_config(std::string_view xml, const std::string& host) {
  pugi::xml_document document;
  if (!document.load_string(without_templates(xml).c_str()) || !document.child("config"))
    return failure("`drbdadm dump-xml` prints no XML; see `drbdadm dump`");
  std::vector<api::DrbdConfig> resources;
  for (const auto resource : document.child("config").children("resource")) {
    const auto own = resource.find_child([&](pugi::xml_node one) {
      return std::string_view(one.name()) == "host" && name_of(one, host) == host;
    });
    if (!own) continue;
    auto& config = resources.emplace_back();
    config.name = resource.attribute("name").value();
    for (const auto one : resource.children("host")) config.hosts.push_back(name_of(one, host));
    add_devices(own, config);
    config.address = own.child_value("address");
    config.handler = option_of(resource, {}, "fence-peer");
    config.limits_resync = !option_of(resource, own.child("volume"), "c-max-rate").empty();
    add_faults(resource, own, config);
  }
  return resources;
}

// Without --dry-run it fails while an address of the file is missing here.
Result<std::vector<api::DrbdConfig>> read_config(const std::string& host) {
  BOOST_OUTCOME_TRY(const auto xml, run({kDrbdadm, "--dry-run", "dump-xml"}));
  return parse_config(xml, host);
}

}  // namespace wardom::drbd
