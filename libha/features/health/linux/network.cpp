// The carrier and the counters of network cards' ports, of bonds, and of what has a link address.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/interfaces.hpp"
#include "libha/features/health/linux/kernel_source.hpp"

namespace wardom::health_linux {
namespace {

class Network final : public KernelSource {
 public:
  Network(const Tree& files, std::vector<std::string> link_addresses)
      : KernelSource("network", files), link_addresses_(std::move(link_addresses)) {}

 private:
  static constexpr const char* kSwitchedOff = "it is switched off";

  static std::string file(const std::string& name, const std::string& entry) {
    return "sys/class/net/" + name + "/" + entry;
  }

  void discover() override {
    addressed_ = tree().live() ? interfaces_with(link_addresses_) : std::set<std::string>{};
    interfaces_ = find_interfaces(tree(), addressed_);
    std::erase_if(had_carrier_, [this](const auto& name) { return !interfaces_.contains(name); });
  }

  // Not a VLAN or a bridge, which would repeat the faults of what is under it.
  bool is_part(const std::string& name, const Interface& own) const {
    if (own.is_virtual_function) return own.in_use || !own.upper.empty();
    return own.is_port || own.is_bond || (addressed_.contains(name) && own.lower.empty());
  }

  // Why it passes no traffic. Empty: it does. nullopt: the kernel does not tell.
  std::optional<std::string> fault_of(const std::string& name, core::Sample& sample) const {
    const auto carrier = tree().count(file(name, "carrier"), sample);
    if (!carrier) {  // it cannot be read while the interface is switched off
      const auto state = tree().line(file(name, "operstate"));
      if (state == "up") return "";
      return state == "down" ? std::optional<std::string>(kSwitchedOff) : std::nullopt;
    }
    if (*carrier == 0) return "it has no carrier";
    const bool dropped = tree().line(file(name, "bonding_slave/mii_status")) == "down";
    return dropped ? "its bond has taken it out of use" : "";
  }

  void add_counters(const std::string& name, core::Part& part, core::Sample& sample) const {
    const auto add = [&](const core::Metric& metric, const std::string& counter) {
      const auto in = tree().count(file(name, "statistics/rx_" + counter), sample);
      const auto out = tree().count(file(name, "statistics/tx_" + counter), sample);
      if (in && out) add_count(part, metric, *in + *out);
    };
    add(core::metric::kPackets, "packets");
    add(core::metric::kErrors, "errors");
    add(core::metric::kDrops, "dropped");
    add_count(part, core::metric::kCarrierChanges,
              tree().count(file(name, "carrier_changes"), sample));
  }

  void fill(core::Sample& sample) override {
    std::map<std::string, std::optional<std::string>> faults;
    std::set<std::string> working;
    for (auto& [name, own] : interfaces_) {
      if (!is_part(name, own)) continue;
      const auto& fault = faults[name] = fault_of(name, sample);
      if (fault == "") {
        working.insert(name);
        had_carrier_.insert(name);
      }
      // Where no addresses can be seen, what has been connected is taken to be in use.
      const bool in_bond = std::ranges::any_of(
          own.upper, [this](const auto& upper) { return interfaces_.at(upper).is_bond; });
      if (!tree().live() && !in_bond && (own.is_bond || had_carrier_.contains(name)))
        own.in_use = true;
    }
    for (const auto& [name, fault] : faults) {
      const auto& own = interfaces_.at(name);
      core::Part part{.component = core::Component::network,
                      .name = clean(name),
                      .need = need_of_interface(interfaces_, working, name)};
      if (fault) part.condition = fault->empty() ? core::Condition::ok : core::Condition::failed;
      part.says = fault.value_or("");
      const bool unused = part.need == core::Need::unknown &&
                          (!had_carrier_.contains(name) || fault == kSwitchedOff);
      if (unused && part.condition == core::Condition::failed) {  // a port without a cable
        part.condition = core::Condition::absent;
        part.need = core::Need::none;
      } else if (!own.is_bond) {  // whose counts are the sums of its legs'
        add_counters(name, part, sample);
      }
      sample.parts.push_back(std::move(part));
    }
    absent_if_empty(sample, tree().path("sys/class/net") + " lists no network card");
  }

  std::vector<std::string> link_addresses_;
  std::set<std::string> addressed_;
  std::map<std::string, Interface> interfaces_;
  std::set<std::string> had_carrier_;
};

}  // namespace

Source network_source(const Tree& tree, std::vector<std::string> link_addresses) {
  return std::make_unique<Network>(tree, std::move(link_addresses));
}

}  // namespace wardom::health_linux
