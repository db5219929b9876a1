// Memory errors, as the kernel's EDAC drivers count them. The kernel counts each error for the
// controller, the DIMM and the chip-select row; here it stands once, at the smallest of them.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_source.hpp"

namespace wardom::health_linux {
namespace {

class Edac final : public KernelSource {
 public:
  explicit Edac(const Tree& files) : KernelSource("edac", files) {}

 private:
  struct Unit {
    std::string name;
    std::string files;  // "ce_count" and "ue_count" complete their paths
  };
  struct Controller {
    Unit whole;
    std::vector<Unit> units;
  };
  using Count = std::optional<std::uint64_t>;

  void discover() override {
    const std::string top = "sys/devices/system/edac/mc/";
    controllers_.clear();
    for (const auto& name : tree().names(top))
      if (is_numbered(name, "mc")) controllers_.push_back(controller({name, top + name + "/"}));
  }

  Controller controller(const Unit& whole) {
    std::vector<Unit> dimms;
    std::vector<Unit> rows;
    for (const auto& entry : tree().names(whole.files)) {
      const Unit unit{whole.name + " " + entry, whole.files + entry + "/"};
      if (is_numbered(entry, "csrow")) rows.push_back(unit);
      if (!is_numbered(entry, "dimm") && !is_numbered(entry, "rank")) continue;
      if (!tree().has(unit.files + "dimm_ce_count")) continue;  // before Linux 4.11
      const auto label = clean(tree().line(unit.files + "dimm_label"));
      const auto is_taken = [&label](const std::vector<Unit>& units) {
        return std::ranges::contains(units, label, &Unit::name);
      };
      const bool usable = !label.empty() && !is_taken(dimms) &&
                          std::ranges::none_of(controllers_, is_taken, &Controller::units);
      dimms.push_back({usable ? label : unit.name, unit.files + "dimm_"});
    }
    return {whole, dimms.empty() ? rows : dimms};
  }

  static void add(core::Sample& sample, const std::string& name, Count corrected,
                  Count uncorrected) {
    core::Part part{
        .component = core::Component::memory,
        .name = name,
        .condition = corrected && uncorrected ? core::Condition::ok : core::Condition::unknown,
        .need = core::Need::essential};
    add_count(part, core::metric::kCorrectedErrors, corrected);
    add_count(part, core::metric::kUncorrectedErrors, uncorrected);
    sample.parts.push_back(std::move(part));
  }

  void fill(core::Sample& sample) override {
    for (const auto& [whole, units] : controllers_) {
      // The totals first: an error that comes meanwhile then stands at its DIMM alone.
      auto corrected = tree().count(whole.files + "ce_count", sample);
      auto uncorrected = tree().count(whole.files + "ue_count", sample);
      const auto take = [&](Count& rest, const std::string& file) {
        const auto count = tree().count(file, sample);
        rest = rest && count ? Count(*rest - std::min(*rest, *count)) : std::nullopt;
        return count;
      };
      for (const auto& unit : units)
        add(sample, unit.name, take(corrected, unit.files + "ce_count"),
            take(uncorrected, unit.files + "ue_count"));
      add(sample, whole.name,
          std::max(corrected, tree().count(whole.files + "ce_noinfo_count", sample)),
          std::max(uncorrected, tree().count(whole.files + "ue_noinfo_count", sample)));
    }
    absent_if_empty(sample, "the kernel has no EDAC driver for this host's memory");
  }

  std::vector<Controller> controllers_;
};

}  // namespace

Source edac_source(const Tree& tree) { return std::make_unique<Edac>(tree); }

}  // namespace wardom::health_linux
