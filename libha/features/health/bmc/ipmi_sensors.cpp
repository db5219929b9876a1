#include "libha/features/health/bmc/ipmi_sensors.hpp"

#include <freeipmi/freeipmi.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "libha/base/proc/descriptor.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

// Thresholds can be changed without a trace in the repository.
constexpr std::chrono::hours kRecordsExpire{6};
// Offsets in a sensor's record (IPMI 2.0, section 43.1).
constexpr std::size_t kOwnerAt = 5;
constexpr std::size_t kAssertionMaskAt = 14;
constexpr std::size_t kReadingMaskAt = 18;
constexpr std::size_t kThresholdsAt = 36;  // from upper non-recoverable to lower non-critical
constexpr unsigned kThresholdCount = 6;
constexpr unsigned kStateCount = 15;
// The event that belongs to each bit of a threshold sensor's reading.
constexpr std::array<unsigned, kThresholdCount> kThresholdEvents{0, 2, 4, 7, 9, 11};

using SdrContext = std::unique_ptr<ipmi_sdr_ctx, void (*)(ipmi_sdr_ctx_t)>;
using ReadContext = std::unique_ptr<ipmi_sensor_read_ctx, void (*)(ipmi_sensor_read_ctx_t)>;

double in_celsius(const IpmiSensor& sensor, double value) {
  return sensor.fahrenheit ? (value - 32) / 1.8 : value;
}

// In the following, no record is passed to FreeIPMI: it takes the cache's current one.
void find_metric(ipmi_sdr_ctx_t sdr, IpmiSensor& sensor) {
  std::uint8_t percent = 0;
  std::uint8_t unit = 0;
  if (ipmi_sdr_parse_sensor_units(sdr, nullptr, 0, &percent, nullptr, nullptr, &unit, nullptr) < 0)
    return;
  const auto component = component_of_sensor(sensor.kind.type);
  sensor.fahrenheit = unit == IPMI_SENSOR_UNIT_DEGREES_F;
  if (component == core::Component::temperature &&
      (unit == IPMI_SENSOR_UNIT_DEGREES_C || sensor.fahrenheit))
    sensor.metric = &core::metric::kTemperature;
  if (component == core::Component::fan && percent != 0) sensor.metric = &core::metric::kFanPercent;
  if (component == core::Component::fan && unit == IPMI_SENSOR_UNIT_RPM)
    sensor.metric = &core::metric::kFanRpm;
  if (component == core::Component::voltage && unit == IPMI_SENSOR_UNIT_VOLTS)
    sensor.metric = &core::metric::kVolts;
}

// As Get Sensor Thresholds answers: a mask, then from lower non-critical to upper non-recoverable.
IpmiBytes raw_thresholds(IpmiLink& link, const IpmiSensor& sensor) {
  if (sensor.owner == IPMI_SLAVE_ADDRESS_BMC)
    if (auto live = link.ask(IPMI_NET_FN_SENSOR_EVENT_RQ,
                             {IPMI_CMD_GET_SENSOR_THRESHOLDS, sensor.number}, 1 + kThresholdCount))
      return std::move(*live);
  IpmiBytes initial{sensor.record.at(kReadingMaskAt)};
  for (unsigned i = kThresholdCount; i > 0; --i)
    initial.push_back(sensor.record.at(kThresholdsAt + i - 1));
  return initial;
}

void find_limits(IpmiLink& link, ipmi_sdr_ctx_t sdr, IpmiSensor& sensor) {
  std::int8_t r_exponent = 0;
  std::int8_t b_exponent = 0;
  std::int16_t m = 0;
  std::int16_t b = 0;
  std::uint8_t linearization = 0;
  std::uint8_t format = 0;
  if (sensor.metric == nullptr || sensor.record.size() < kThresholdsAt + kThresholdCount ||
      sensor.kind.reading_type != IPMI_EVENT_READING_TYPE_CODE_THRESHOLD ||
      ipmi_sdr_parse_sensor_decoding_data(sdr, nullptr, 0, &r_exponent, &b_exponent, &m, &b,
                                          &linearization, &format) < 0)
    return;
  const auto raw = raw_thresholds(link, sensor);
  const auto threshold = [&](unsigned bit) -> std::optional<double> {
    double value = 0;
    if ((raw[0] >> bit & 1) == 0 ||
        ipmi_sensor_decode_value(r_exponent, b_exponent, m, b, linearization, format, raw[1 + bit],
                                 &value) < 0)
      return std::nullopt;
    return in_celsius(sensor, value);
  };
  sensor.limits = {.lower_critical = threshold(1) ? threshold(1) : threshold(2),
                   .lower_warning = threshold(0),
                   .upper_warning = threshold(3),
                   .upper_critical = threshold(4) ? threshold(4) : threshold(5)};
}

std::string sensor_name(ipmi_sdr_ctx_t sdr, std::uint8_t number, bool with_entity) {
  std::array<char, IPMI_SDR_MAX_SENSOR_NAME_LENGTH + 1> name{};
  const auto parse = with_entity ? ipmi_sdr_parse_entity_sensor_name : ipmi_sdr_parse_sensor_name;
  parse(sdr, nullptr, 0, number, IPMI_SDR_SENSOR_NAME_FLAGS_DEFAULT, name.data(),
        IPMI_SDR_MAX_SENSOR_NAME_LENGTH);
  return clean_text(name.data());
}

void add_sensors_of_record(IpmiLink& link, ipmi_sdr_ctx_t sdr, std::vector<IpmiSensor>& sensors) {
  IpmiSensor sensor;
  sensor.record.resize(IPMI_SDR_MAX_RECORD_LENGTH);
  const int size =
      ipmi_sdr_cache_record_read(sdr, sensor.record.data(), IPMI_SDR_MAX_RECORD_LENGTH);
  if (size <= static_cast<int>(kOwnerAt) ||
      ipmi_sdr_parse_sensor_number(sdr, nullptr, 0, &sensor.number) < 0 ||
      ipmi_sdr_parse_sensor_type(sdr, nullptr, 0, &sensor.kind.type) < 0 ||
      ipmi_sdr_parse_event_reading_type_code(sdr, nullptr, 0, &sensor.kind.reading_type) < 0 ||
      !component_of_sensor(sensor.kind.type))
    return;
  sensor.record.resize(static_cast<std::size_t>(size));
  sensor.record.shrink_to_fit();
  sensor.owner = sensor.record[kOwnerAt];
  ipmi_sdr_parse_entity_id_instance_type(sdr, nullptr, 0, &sensor.entity, &sensor.instance,
                                         nullptr);
  find_metric(sdr, sensor);
  find_limits(link, sdr, sensor);
  std::uint8_t shared = 1;
  ipmi_sdr_parse_sensor_record_sharing(sdr, nullptr, 0, &shared, nullptr, nullptr, nullptr);
  do {
    sensor.name = sensor_name(sdr, sensor.number, false);
    // Some vendors leave it to the entity to say whose status it is.
    if (sensor.name.empty() || sensor.name == "Status" || sensor.name == "Presence")
      sensor.name = sensor_name(sdr, sensor.number, true);
    sensors.push_back(sensor);
    ++sensor.number;
  } while (++sensor.shared_offset < shared);
}

// FreeIPMI reads the repository only into a file. One in memory needs no working disk.
Result<std::vector<IpmiSensor>> read_repository(IpmiLink& link) {
  const proc::Descriptor file(memfd_create("sdr", MFD_CLOEXEC));
  const auto path = "/proc/self/fd/" + std::to_string(file.get());
  const SdrContext sdr(ipmi_sdr_ctx_create(), ipmi_sdr_ctx_destroy);
  // It cannot be told to stop, but fails once its session is closed.
  const auto close_if_stopped = [](std::uint8_t, std::uint16_t, std::uint32_t, std::uint32_t,
                                   std::uint16_t, void* data) {
    const auto& stoppable = *static_cast<const IpmiLink*>(data);
    if (stoppable.is_stopped()) ipmi_ctx_close(stoppable.handle());
  };
  if (ipmi_sdr_cache_create(sdr.get(), link.handle(), path.c_str(),
                            IPMI_SDR_CACHE_CREATE_FLAGS_OVERWRITE |
                                IPMI_SDR_CACHE_CREATE_FLAGS_ASSUME_MAX_SDR_RECORD_COUNT,
                            close_if_stopped, &link) < 0 ||
      ipmi_sdr_cache_open(sdr.get(), nullptr, path.c_str()) < 0)
    return failure(std::string("its sensor records cannot be read (") +
                   ipmi_sdr_ctx_errormsg(sdr.get()) + "); if that lasts, restart the BMC");
  std::vector<IpmiSensor> sensors;
  do {
    add_sensors_of_record(link, sdr.get(), sensors);
  } while (sensors.size() < core::kMaxSampleParts && ipmi_sdr_cache_next(sdr.get()) == 1);
  ipmi_sdr_cache_close(sdr.get());
  if (link.is_silent() || link.is_stopped()) return failure(link.why_ended());
  return sensors;
}

bool is_supply_status(const IpmiSensor& sensor) {
  return sensor.kind.type == IPMI_SENSOR_TYPE_POWER_SUPPLY &&
         sensor.kind.reading_type == IPMI_EVENT_READING_TYPE_CODE_SENSOR_SPECIFIC;
}

bool tells_presence(const IpmiSensor& sensor) {
  return sensor.record.size() > kReadingMaskAt &&
         ((sensor.record[kAssertionMaskAt] | sensor.record[kReadingMaskAt]) & 1) != 0;
}

core::Part part_in_states(const IpmiSensor& sensor, std::uint16_t states) {
  core::Part part{
      .component = component_of_sensor(sensor.kind.type).value_or(core::Component::host),
      .name = sensor.name,
      .condition = core::Condition::ok};
  const bool threshold = sensor.kind.reading_type == IPMI_EVENT_READING_TYPE_CODE_THRESHOLD;
  // The highest first, since that is the gravest threshold.
  for (unsigned bit = threshold ? kThresholdCount : kStateCount; bit-- > 0;) {
    if ((states >> bit & 1) == 0) continue;
    if (const auto meaning =
            meaning_of_state(sensor.kind, threshold ? kThresholdEvents.at(bit) : bit, sensor.name))
      worsen(part, meaning->condition, meaning->text);
  }
  if (is_supply_status(sensor) && tells_presence(sensor) && (states & 1) == 0 && !is_faulty(part))
    part.condition = core::Condition::absent;
  return part;
}

// nullopt: it has no reading, as for an empty socket.
std::optional<core::Part> read_sensor(IpmiLink& link, ipmi_sensor_read_ctx_t reader,
                                      const IpmiSensor& sensor, core::Sample& sample) {
  double* reading = nullptr;
  std::uint16_t states = 0;
  if (ipmi_sensor_read(reader, sensor.record.data(), static_cast<unsigned>(sensor.record.size()),
                       sensor.shared_offset, nullptr, &reading, &states) < 0) {
    if (ipmi_sensor_read_ctx_errnum(reader) == IPMI_SENSOR_READ_ERR_IPMI_ERROR) link.note_failure();
    return std::nullopt;
  }
  const std::unique_ptr<double, void (*)(void*)> value(reading, std::free);
  auto part = part_in_states(sensor, states);
  if (value && sensor.metric != nullptr)
    add_measure(sample, part, {*sensor.metric, in_celsius(sensor, *value), sensor.limits});
  if (sensor.kind.type <= IPMI_SENSOR_TYPE_FAN)
    place_sensor(
        part,
        sensor.entity == IPMI_ENTITY_ID_AIR_INLET_A || sensor.entity == IPMI_ENTITY_ID_AIR_INLET_B,
        sensor.entity == IPMI_ENTITY_ID_POWER_SUPPLY);
  return part;
}

// Such as redundancy. Each part of the component `power` counts as a supply, and `fan` as a fan.
bool is_about_a_group(const IpmiSensor& sensor) {
  return sensor.kind.reading_type == IPMI_EVENT_READING_TYPE_CODE_REDUNDANCY ||
         sensor.kind.type == IPMI_SENSOR_TYPE_POWER_UNIT;
}

}  // namespace

Result<void> IpmiSensors::refresh(IpmiLink& link) {
  constexpr std::size_t kDeviceIdBytes = 11;
  constexpr std::size_t kRepositoryInfoBytes = 13;
  auto version = link.ask(IPMI_NET_FN_APP_RQ, {IPMI_CMD_GET_DEVICE_ID}, kDeviceIdBytes);
  const auto repository =
      link.ask(IPMI_NET_FN_STORAGE_RQ, {IPMI_CMD_GET_SDR_REPOSITORY_INFO}, kRepositoryInfoBytes);
  if (!version || !repository)
    return failure(link.has_ended() ? link.why_ended()
                                    : "it gives no sensor records; if that lasts, restart the BMC");
  version->insert(version->end(), repository->begin(), repository->end());
  if (*version == version_ && Clock::now() < expires_) return success();
  sensors_.clear();
  version_.clear();
  if (number_at(*repository, 1, 2) > 0) {
    auto sensors = read_repository(link);
    if (!sensors) return sensors.error();
    sensors_ = std::move(sensors).value();
  }
  version_ = std::move(*version);
  expires_ = Clock::now() + kRecordsExpire;
  return success();
}

Result<void> IpmiSensors::read(IpmiLink& link, core::Sample& sample) {
  if (auto fresh = refresh(link); !fresh) return fresh;
  const ReadContext reader(ipmi_sensor_read_ctx_create(link.handle()),
                           ipmi_sensor_read_ctx_destroy);
  // Some fans have states instead of thresholds, and a speed all the same.
  ipmi_sensor_read_ctx_set_flags(reader.get(), IPMI_SENSOR_READ_FLAGS_DISCRETE_READING);
  std::map<std::uint8_t, std::size_t> supplies;  // entity instance -> index of its part
  std::vector<std::pair<const IpmiSensor*, core::Part>> of_supplies;
  for (const auto& sensor : sensors_) {
    auto part = read_sensor(link, reader.get(), sensor, sample);
    if (link.has_ended()) return failure(link.why_ended());
    if (!part) continue;
    if (is_about_a_group(sensor)) {
      part->component = core::Component::host;
    } else if (is_supply_status(sensor) && tells_presence(sensor)) {
      supplies.emplace(sensor.instance, sample.parts.size());
    } else if (part->component == core::Component::power) {
      of_supplies.emplace_back(&sensor, std::move(*part));
      continue;
    }
    sample.parts.push_back(std::move(*part));
  }
  // A supply is one part, however many sensors report its faults.
  for (auto& [sensor, part] : of_supplies) {
    if (const auto supply = supplies.find(sensor->instance); supply != supplies.end()) {
      worsen(sample.parts[supply->second], part.condition, part.says);
    } else if (is_supply_status(*sensor) || is_faulty(part)) {
      supplies.emplace(sensor->instance, sample.parts.size());
      sample.parts.push_back(std::move(part));
    }
  }
  return success();
}

std::string IpmiSensors::name_of(std::uint8_t owner, std::uint8_t number, std::uint8_t type) const {
  std::string found;
  for (const auto& sensor : sensors_)
    if (sensor.number == number && sensor.kind.type == type &&
        (found.empty() || sensor.owner == owner))
      found = sensor.name;
  return found;
}

}  // namespace wardom::health_bmc
