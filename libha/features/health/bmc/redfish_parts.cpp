#include "libha/features/health/bmc/redfish_parts.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <initializer_list>
#include <set>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/base/input/text.hpp"
#include "libha/core/base/number.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

using core::Component;
using core::Condition;
using redfish::string_of;
using redfish::value_at;

std::string text_at(const Json& from, std::initializer_list<const char*> keys) {
  return clean_text(string_of(value_at(from, keys)));
}

std::string first_text(std::initializer_list<std::string> choices) {
  for (const auto& choice : choices)
    if (!choice.empty()) return choice;
  return {};
}

// Some firmware sends numbers as strings.
std::optional<double> number_of(const Json& value) {
  if (value.is_number()) return value.to_number<double>();
  return number_from<double>(string_of(value));
}

std::optional<double> first_number(const Json& first, const Json& second) {
  return number_of(first) ? number_of(first) : number_of(second);
}

// Of Thermal and Power, or of a Sensor.
core::Limits limits_of(const Json& sensor) {
  const auto limit = [&](const char* flat, const char* nested) {
    return first_number(value_at(sensor, {flat}),
                        value_at(sensor, {"Thresholds", nested, "Reading"}));
  };
  core::Limits limits{limit("LowerThresholdCritical", "LowerCritical"),
                      limit("LowerThresholdNonCritical", "LowerCaution"),
                      limit("UpperThresholdNonCritical", "UpperCaution"),
                      limit("UpperThresholdCritical", "UpperCritical")};
  if (!limits.lower_critical) limits.lower_critical = limit("LowerThresholdFatal", "LowerFatal");
  if (limits.upper_critical.value_or(0) == 0)
    limits.upper_critical = limit("UpperThresholdFatal", "UpperFatal");
  return limits;
}

// Out of service by design: its readings mean nothing.
bool is_at_rest(const Json& resource) {
  return mentions(string_of(value_at(resource, {"Status", "State"})),
                  {"absent", "disabled", "standby"});
}

void read_measure(core::Part& part, const Json& resource, const core::Metric& metric,
                  const Json& reading, core::Sample& sample) {
  if (reading.is_null() || is_at_rest(resource)) return;
  const auto value = number_of(reading);
  if (value) return add_measure(sample, part, {metric, *value, limits_of(resource)});
  const auto text = string_of(reading);
  if (!reading.is_string() || (!text.empty() && !mentions(text, {"na", "n/a"})))
    reject(sample, part.name + ": the reading is not a number");
}

Condition condition_called(const Json& health, const std::string& name, core::Sample& sample) {
  const auto word = input::lower_case(string_of(health));
  if (word == "ok") return Condition::ok;
  if (word == "warning" || word == "non-critical") return Condition::warning;
  if (word == "critical" || word == "fatal") return Condition::failed;
  if (!health.is_null() && !(health.is_string() && word.empty()) &&
      !mentions(word, {"unknown", "na", "n/a"}))
    reject(sample, name + ": its Health is none that Redfish knows");
  return Condition::unknown;
}

std::string label_of(const Json& resource) {
  return first_text({text_at(resource, {"PhysicalLocation", "PartLocation", "ServiceLabel"}),
                     text_at(resource, {"Location", "PartLocation", "ServiceLabel"})});
}

// What a Status may say beside its Health. Vendors differ on how grave these are.
void read_other_faults(core::Part& part, const Json& status) {
  const auto state = text_at(status, {"State"});
  // Sensors and ports are offline for harmless reasons, and other roll-ups cover other parts.
  const bool unit = part.component == Component::disk || part.component == Component::power;
  if (mentions(state, {"degraded"}) || (unit && mentions(state, {"unavailable"})))
    worsen(part, Condition::warning, "State is " + state);
  if (const auto rollup = text_at(status, {"HealthRollup"});
      unit && mentions(rollup, {"warning", "critical"}))
    worsen(part, Condition::warning, "HealthRollup is " + rollup);
  for (const Json* condition : entries_of(value_at(status, {"Conditions"})))
    if (mentions(text_at(*condition, {"Severity"}), {"warning", "critical"}))
      worsen(part, Condition::warning,
             "it has the condition " +
                 first_text(
                     {clean_text(string_of(value_at(*condition, {"Message"})), kMaxEvidenceBytes),
                      text_at(*condition, {"MessageId"}), "of no name"}));
}

core::Part named_part(Component component, const std::string& name, const Json& resource,
                      core::Sample& sample) {
  core::Part part{
      .component = component,
      .name = first_text({name, text_at(resource, {"Name"}), text_at(resource, {"FanName"}),
                          text_at(resource, {"Id"}), text_at(resource, {"MemberId"})}),
      .serial = text_at(resource, {"SerialNumber"}),
      .model = text_at(resource, {"Model"})};
  const auto& status = value_at(resource, {"Status"});
  if (!status.is_null() && !status.is_object())
    reject(sample, part.name + ": its Status is not an object");
  const auto state = text_at(status, {"State"});
  if (mentions(state, {"absent"})) {
    part.condition = Condition::absent;
    return part;
  }
  part.condition = condition_called(value_at(status, {"Health"}), part.name, sample);
  if (is_faulty(part))
    part.says = "Health is " + text_at(status, {"Health"}) +
                (state.empty() || state == "Enabled" ? "" : ", State is " + state);
  // The host runs without it. A supply that is off is missed all the same.
  if (mentions(state, {"disabled"}) && component != Component::power && component != Component::fan)
    part.condition = is_faulty(part) ? Condition::warning : Condition::unknown;
  if (mentions(state, {"disabled", "unavailable"}) && !is_faulty(part))
    part.condition = Condition::unknown;
  read_other_faults(part, status);
  return part;
}

core::Part measuring_part(Component component, const Json& sensor, const core::Metric& metric,
                          const Json& reading, core::Sample& sample) {
  auto part = named_part(component, "", sensor, sample);
  read_measure(part, sensor, metric, reading, sample);
  const auto context = string_of(value_at(sensor, {"PhysicalContext"}));
  place_sensor(part, context == "Intake" || context == "Room", context.starts_with("PowerSupply"));
  return part;
}

void append(Parts& parts, const Parts& more) {
  parts.insert(parts.end(), more.begin(), more.end());
}

}  // namespace

std::string_view type_of(const Json& resource) {
  auto type = string_of(value_at(resource, {"@odata.type"}));
  if (type.starts_with('#')) type.remove_prefix(1);
  return type.substr(0, type.find('.'));
}

core::Part status_part(Component component, const Json& resource, core::Sample& sample) {
  return named_part(component, "", resource, sample);
}

core::Part rollup_part(Component component, std::string name, const Json& resource,
                       core::Sample& sample) {
  core::Part part{.component = component, .name = std::move(name)};
  if (is_at_rest(resource) && component != Component::host) return part;
  for (const char* key : {"Health", "HealthRollup", "HealthRollUp"}) {
    const auto& health = value_at(resource, {"Status", key});
    const auto condition = condition_called(health, part.name, sample);
    if (part.condition == Condition::unknown && condition == Condition::ok)
      part.condition = condition;
    worsen(part, condition,
           "Health is " + clean_text(string_of(health)) + ", and no component says why");
  }
  read_other_faults(part, value_at(resource, {"Status"}));
  return part;
}

Parts redundancy_parts(const std::string& unnamed, const Json& groups, core::Sample& sample) {
  Parts parts;
  for (const Json* group : entries_of(groups)) {
    if (is_at_rest(*group) || value_at(*group, {"RedundancyEnabled"}) == Json(false)) continue;
    auto part = named_part(Component::host, first_text({text_at(*group, {"Name"}), unnamed}),
                           *group, sample);
    if (!is_faulty(part)) continue;
    // Vendors call a lost spare Critical. The supplies and fans tell how grave it is.
    make_minor(part);
    part.says = "redundancy is lost or degraded: " + part.says;
    parts.push_back(std::move(part));
  }
  return parts;
}

core::Part fan_part(const Json& fan, core::Sample& sample) {
  const auto& rpm = value_at(fan, {"SpeedPercent", "SpeedRPM"});
  if (!rpm.is_null())
    return measuring_part(Component::fan, fan, core::metric::kFanRpm, rpm, sample);
  const auto& speed = value_at(fan, {"SpeedPercent", "Reading"});
  const auto& reading = value_at(fan, {"Reading"});
  const bool percent =
      !speed.is_null() ||
      mentions(text_at(fan, {"ReadingUnits"}) + text_at(fan, {"Units"}), {"percent", "%"});
  const auto& older = reading.is_null() ? value_at(fan, {"CurrentReading"}) : reading;
  return measuring_part(Component::fan, fan,
                        percent ? core::metric::kFanPercent : core::metric::kFanRpm,
                        speed.is_null() ? older : speed, sample);
}

core::Part supply_part(const Json& supply, core::Sample& sample) {
  auto part = named_part(Component::power, "", supply, sample);
  if (part.condition == Condition::absent) return part;
  const auto input = string_of(value_at(supply, {"LineInputStatus"}));
  const bool offline = mentions(text_at(supply, {"Status", "State"}), {"unavailable"});
  if (input == "LossOfInput" ||
      ((is_faulty(part) || offline) && number_of(value_at(supply, {"LineInputVoltage"})) == 0.0))
    worsen(part, Condition::no_feed, "it has no input");
  if (offline && mentions(text_at(supply, {"Status", "Health"}), {"warning", "critical"}))
    worsen(part, Condition::failed, part.says);
  if (input == "OutOfRange") worsen(part, Condition::warning, "its input is out of range");
  return part;
}

void mark_spare_supplies(std::span<core::Part> parts, std::span<const Json* const> supplies,
                         const Json& groups) {
  for (const Json* group : entries_of(groups)) {
    const auto least =
        first_number(value_at(*group, {"MinNumNeeded"}), value_at(*group, {"MinNeededInGroup"}));
    if (least.value_or(0) < 1 || is_at_rest(*group)) continue;
    std::set<std::string_view> links;
    for (const char* key : {"RedundancySet", "RedundancyGroup"})
      for (const Json* link : entries_of(value_at(*group, {key})))
        links.insert(string_of(value_at(*link, {"@odata.id"})));
    std::vector<core::Part*> members;
    for (std::size_t i = 0; i < parts.size(); ++i)
      if (links.contains(string_of(value_at(*supplies[i], {"@odata.id"}))))
        members.push_back(&parts[i]);
    if (members.empty() && entries_of(groups).size() == 1)
      for (auto& part : parts) members.push_back(&part);
    const auto working = static_cast<double>(std::ranges::count_if(members, [](const auto* part) {
      return part->condition != Condition::absent &&
             gravity(part->condition) < gravity(Condition::failed);
    }));
    // Some count the spare among those needed: at that number, the group's health tells.
    const bool lost = mentions(text_at(*group, {"Status", "Health"}), {"warning", "critical"});
    for (auto* part : members)
      if (working > *least && !lost)
        part->need = core::Need::redundant;
      else if (working < *least || (working == *least && lost))
        part->need = core::Need::essential;
  }
}

core::Part leak_part(const Json& detector, core::Sample& sample) {
  // A leak threatens the boards as a bad voltage does, and is weighed like one.
  auto part = named_part(Component::voltage, "", detector, sample);
  part.name = clean_text("leak detector " + part.name);  // its sensor may have the same name
  if (is_at_rest(detector)) return part;
  const auto state = text_at(detector, {"DetectorState"});
  if (state == "OK") make_minor(part);  // the detector is ill, and sees no leak
  if (state == "Warning" || state == "Critical") {
    part.condition = state == "Warning" ? Condition::warning : Condition::failed;
    part.says = "coolant leaks: DetectorState is " + state;
  }
  return part;
}

Parts thermal_parts(const Json& thermal, core::Sample& sample) {
  Parts parts;
  for (const Json* sensor : entries_of(value_at(thermal, {"Temperatures"})))
    parts.push_back(measuring_part(Component::temperature, *sensor, core::metric::kTemperature,
                                   value_at(*sensor, {"ReadingCelsius"}), sample));
  for (const Json* fan : entries_of(value_at(thermal, {"Fans"})))
    parts.push_back(fan_part(*fan, sample));
  append(parts, redundancy_parts("Fan redundancy", value_at(thermal, {"Redundancy"}), sample));
  return parts;
}

Parts power_parts(const Json& power, core::Sample& sample) {
  Parts parts;
  const auto supplies = entries_of(value_at(power, {"PowerSupplies"}));
  for (const Json* supply : supplies) parts.push_back(supply_part(*supply, sample));
  mark_spare_supplies(parts, supplies, value_at(power, {"Redundancy"}));
  for (const Json* sensor : entries_of(value_at(power, {"Voltages"})))
    parts.push_back(measuring_part(Component::voltage, *sensor, core::metric::kVolts,
                                   value_at(*sensor, {"ReadingVolts"}), sample));
  append(parts, redundancy_parts("Power redundancy", value_at(power, {"Redundancy"}), sample));
  return parts;
}

Parts thermal_metrics_parts(const Json& metrics, core::Sample& sample) {
  Parts parts;
  for (const Json* excerpt : entries_of(value_at(metrics, {"TemperatureReadingsCelsius"}))) {
    auto sensor = *excerpt;
    const auto source = string_of(value_at(*excerpt, {"DataSourceUri"}));
    sensor.get_object()["Name"] = first_text(
        {text_at(*excerpt, {"DeviceName"}), clean_text(source.substr(source.rfind('/') + 1))});
    parts.push_back(measuring_part(Component::temperature, sensor, core::metric::kTemperature,
                                   value_at(sensor, {"Reading"}), sample));
  }
  return parts;
}

std::optional<core::Part> sensor_part(const Json& sensor, core::Sample& sample) {
  const auto type = text_at(sensor, {"ReadingType"});
  const auto units = text_at(sensor, {"ReadingUnits"});
  const auto name = text_at(sensor, {"Name"});
  const auto& reading = value_at(sensor, {"Reading"});
  if (type == "Temperature" || units == "Cel" || units == "C")
    return measuring_part(Component::temperature, sensor, core::metric::kTemperature, reading,
                          sample);
  if (type == "Voltage" || units == "V")
    return measuring_part(Component::voltage, sensor, core::metric::kVolts, reading, sample);
  if (type == "Rotational" || units == "RPM" ||
      ((type == "Percent" || units == "%") && mentions(name, {"fan"})))
    return fan_part(sensor, sample);
  auto part = named_part(Component::host, "", sensor, sample);
  if (!is_faulty(part)) return std::nullopt;
  make_minor(part);
  return part;
}

core::Part processor_part(const Json& processor, core::Sample& sample) {
  const bool card =
      mentions(text_at(processor, {"ProcessorType"}), {"gpu", "fpga", "accel", "dsp"});
  return named_part(card ? Component::pcie : Component::cpu,
                    first_text({text_at(processor, {"Socket"}), text_at(processor, {"Id"})}),
                    processor, sample);
}

core::Part memory_part(const Json& memory, const Json& metrics, core::Sample& sample) {
  auto part = named_part(Component::memory,
                         first_text({text_at(memory, {"DeviceLocator"}), label_of(memory)}), memory,
                         sample);
  if (is_at_rest(memory)) return part;
  const auto tripped = [&](const char* alarm) {
    return value_at(metrics, {"HealthData", "AlarmTrips", alarm}) == Json(true);
  };
  for (const char* alarm : {"CorrectableECCError", "Temperature", "SpareBlock"})
    if (tripped(alarm)) worsen(part, Condition::warning, std::string("alarm ") + alarm);
  for (const char* alarm : {"UncorrectableECCError", "AddressParityError"})
    if (tripped(alarm)) worsen(part, Condition::failed, std::string("alarm ") + alarm);
  const auto count = [&](const core::Metric& metric, const char* key) {
    read_measure(part, metrics, metric, value_at(metrics, {"CurrentPeriod", key}), sample);
  };
  count(core::metric::kCorrectedErrors, "CorrectableECCErrorCount");
  count(core::metric::kUncorrectedErrors, "UncorrectableECCErrorCount");
  return part;
}

core::Part drive_part(const Json& drive, core::Sample& sample) {
  auto part = named_part(Component::disk, label_of(drive), drive, sample);
  if (part.condition == Condition::absent) return part;
  const auto indicator = text_at(drive, {"StatusIndicator"});
  if (value_at(drive, {"FailurePredicted"}) == Json(true) ||
      indicator == "PredictiveFailureAnalysis") {
    // It is Critical because of the prediction, and still works.
    const bool works = !mentions(text_at(drive, {"Status", "State"}), {"offline"});
    if (works || part.condition != Condition::failed) part.condition = Condition::predicts_failure;
    part.says = "FailurePredicted is true" + (part.says.empty() ? "" : ", " + part.says);
  }
  if (indicator == "Fail" || indicator == "InAFailedArray")
    worsen(part, Condition::failed, "StatusIndicator is " + indicator);
  if (indicator == "InACriticalArray")
    worsen(part, Condition::warning, "StatusIndicator is " + indicator);
  // Drives that cannot tell, hard disks among them, show 0 or 255.
  const auto left = number_of(value_at(drive, {"PredictedMediaLifeLeftPercent"}));
  const bool worn_out = left == 0.0 && text_at(drive, {"MediaType"}) == "SSD";
  if (worn_out || (left > 0 && left <= 100))
    add_measure(sample, part, {core::metric::kLifeUsed, 100 - left.value_or(0)});
  if (worn_out) worsen(part, Condition::warning, "PredictedMediaLifeLeftPercent is 0");
  const auto spare = text_at(drive, {"HotspareType"});
  if (!spare.empty() && spare != "None") part.need = core::Need::none;
  return part;
}

std::optional<core::Part> single_part(const Json& resource, core::Sample& sample) {
  const auto type = type_of(resource);
  if (type == "Drive" || !value_at(resource, {"FailurePredicted"}).is_null())
    return drive_part(resource, sample);
  if (type == "Fan") return fan_part(resource, sample);
  if (type == "PowerSupply") return supply_part(resource, sample);
  if (type == "LeakDetector") return leak_part(resource, sample);
  if (type == "Processor") return processor_part(resource, sample);
  if (type == "MemoryMetrics") return memory_part(resource, resource, sample);
  if (type == "Sensor")
    if (auto part = sensor_part(resource, sample)) return part;
  if (value_at(resource, {"Status"}).is_null()) return std::nullopt;
  auto component = Component::host;
  if (type == "Volume" || type == "StorageController") component = Component::disk;
  if (type == "NetworkAdapter") component = Component::network;
  if (type == "Manager") component = Component::bmc;
  return status_part(component, resource, sample);
}

}  // namespace wardom::health_bmc
