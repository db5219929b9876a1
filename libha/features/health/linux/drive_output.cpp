#include "libha/features/health/linux/drive_output.hpp"

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/features/health/linux/drive_json.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

struct Documents {
  std::vector<boost::json::value> all;
  std::string error;  // why no more follow; completes "the output …"
};

// Lines before and between them, such as a shell's prompt or a warning, are passed over.
std::size_t next_document(std::string_view text, std::size_t from) {
  for (auto at = from; at < text.size();) {
    const auto end = std::min(text.find('\n', at), text.size());
    const auto line = input::trim(text.substr(at, end - at));
    const bool indented = at > from && (text[at] == ' ' || text[at] == '\t');
    if (!indented && (line.starts_with('{') || line == "[" || line.starts_with("[{")))
      return text.find_first_of("{[", at);
    at = end + 1;
  }
  return std::string_view::npos;
}

Documents parse_documents(std::string_view bytes) {
  if (bytes.size() > kMaxDriveOutputBytes)
    return {{}, "is longer than " + std::to_string(kMaxDriveOutputBytes) + " bytes"};
  const auto text = input::is_utf8(bytes) ? std::string(bytes) : input::latin1_to_utf8(bytes);
  Documents documents;
  boost::json::parser parser;
  for (auto at = next_document(text, 0); at != std::string_view::npos;
       at = next_document(text, at)) {
    boost::json::error_code error;
    parser.reset();
    at += parser.write_some(std::string_view(text).substr(at), error);
    if (error) {
      const auto line = std::count(text.begin(), text.begin() + at, '\n') + 1;
      documents.error = error == boost::json::error::incomplete
                            ? "is cut short"
                            : "is no valid JSON at line " + std::to_string(line);
      return documents;
    }
    auto value = parser.release();
    if (auto* array = value.if_array())
      documents.all.insert(documents.all.end(), array->begin(), array->end());
    else
      documents.all.push_back(std::move(value));
    if (documents.all.size() > kMaxDrives) {
      documents.all.resize(kMaxDrives);
      documents.error = "has more than " + std::to_string(kMaxDrives) + " drives";
      return documents;
    }
  }
  if (documents.all.empty())
    documents.error = input::trim(text).empty() ? "is empty" : "holds no JSON object";
  return documents;
}

// Empty: we can read it.
std::string version_error(Node output) {
  const auto version = output["json_format_version"];
  const auto numbers = version.elements();
  const double major = numbers.empty() ? -1 : numbers[0].number().value_or(-1);
  // Previews of smartmontools 7.0 call the same format 0.1.
  if (!version || major == 0 || major == 1) return "";
  return "has json_format_version " + version.shown() + ", and only versions up to 1 are known";
}

std::string first_message(Node output) {
  const auto messages = output["smartctl"]["messages"].elements();
  const auto error = std::ranges::find_if(
      messages, [](Node message) { return message["severity"].text() == "error"; });
  if (messages.empty()) return "";
  return clean((error != messages.end() ? *error : messages[0])["string"].text(),
               core::kMaxFindingTextBytes / 2);
}

// Drives behind a controller share a device, and differ in the type.
std::string part_name(std::string_view device, std::string_view type) {
  if (device.starts_with("/dev/")) device.remove_prefix(std::string_view("/dev/").size());
  if (type.starts_with("sat+")) type.remove_prefix(std::string_view("sat+").size());
  const bool slot = contains(type, ",") && !starts_with_any(type, {"sat,", "usb", "nvme,"});
  const auto name = clean(std::string(device) + (slot ? " " + std::string(type) : ""));
  return name.empty() ? "drive" : name;
}

std::string unique_name(const core::Sample& sample, const std::string& name) {
  if (!std::ranges::contains(sample.parts, name, &core::Part::name)) return name;
  return clean(name, core::kMaxPartNameBytes / 2) + " #" + std::to_string(sample.parts.size() + 1);
}

void read_verdict(Drive& drive, Node output) {
  constexpr unsigned kDiskFailing = 1U << 3;  // bits of the exit status
  const auto passed = output["smart_status"]["passed"];
  if (passed && !passed.flag()) drive.absurd("the SMART status", passed);
  const auto status = output["smartctl"]["exit_status"].number().value_or(0);
  const bool failing = passed.flag() == false || (status >= 0 && status <= kByte.most &&
                                                  (static_cast<unsigned>(status) & kDiskFailing));
  // NVMe and SCSI tell why, which may be no more than the temperature.
  const bool explained =
      output["smart_status"]["scsi"] || output["smart_status"]["nvme"]["value"].number() > 0 ||
      output["nvme_smart_health_information_log"]["critical_warning"].number() > 0;
  if (failing && !explained) drive.says(core::Condition::predicts_failure, "SMART status FAILED");
  if (passed.flag() == true) drive.says(core::Condition::ok);
}

void explain_unknown(DriveOutput& result, Node output, const core::Part& part) {
  const auto message = first_message(output);
  const bool answered = output["device_type"] || output["user_capacity"];
  result.asleep = message.starts_with("Device is in ");
  result.lacks_smart = output["smart_support"]["available"].flag() == false ||
                       (answered && part.measures.empty() && !output["smart_support"] &&
                        output["device"]["protocol"].text() == "SCSI");
  std::string why = "the output has no SMART status; run smartctl with --health";
  if (output["smart_support"]["enabled"].flag() == false)
    why = "SMART is switched off; run smartctl --smart=on";
  else if (result.lacks_smart)
    why = "the device has no SMART";
  else if (!message.empty())
    why = "smartctl says: " + message;
  result.why_unknown = part.name + ": " + why;
}

// Returns what is wrong with the document as a whole.
std::string read_smartctl(DriveOutput& result, Node output) {
  if (auto error = version_error(output); !error.empty()) return error;
  if (output["devices"]) return "lists drives; give that of smartctl --json --all DEVICE";
  const auto device = output["device"];
  const auto protocol = device["protocol"].text();
  const bool nvme = protocol == "NVMe" || output["nvme_smart_health_information_log"] ||
                    output["smart_status"]["nvme"];
  const bool ata = protocol == "ATA" || output["ata_smart_attributes"];
  if (!nvme && !ata && !device["name"] && !output["smart_status"]) {
    const auto message = first_message(output);
    return message.empty() ? "describes no drive" : "describes no drive: " + message;
  }
  Drive drive(result.sample,
              unique_name(result.sample, part_name(device["name"].text(), device["type"].text())));
  drive.part().serial = clean(output["serial_number"].text());
  for (const auto* key : {"product", "scsi_model_name", "model_name"})
    if (output[key]) drive.part().model = clean(output[key].text());
  read_verdict(drive, output);
  if (nvme)
    read_nvme(drive, output);
  else if (ata)
    read_ata(drive, output);
  else
    read_scsi(drive, output);
  if (drive.part().condition == core::Condition::unknown)
    explain_unknown(result, output, drive.part());
  drive.finish();
  return "";
}

std::string read_nvme_document(DriveOutput& result, Node output) {
  if (output["json_format_version"]) return read_smartctl(result, output);
  if (output["Devices"]) {
    result.why_unknown = "a list of drives tells nothing of their health; run nvme smart-log";
    for (const auto listed : output["Devices"].elements()) {
      if (!listed["DevicePath"] || result.sample.parts.size() >= kMaxDrives) continue;
      Drive drive(result.sample,
                  unique_name(result.sample, part_name(listed["DevicePath"].text(), "")));
      drive.part().serial = clean(listed["SerialNumber"].text());
      drive.part().model = clean(listed["ModelNumber"].text());
      drive.finish();
    }
    return "";
  }
  if (output["error"]) return "is an error: " + output["error"].shown();
  if (!output["critical_warning"] && !output["avail_spare"]) return "is no smart-log";
  Drive drive(result.sample, unique_name(result.sample, "nvme"));
  read_nvme_cli(drive, output);
  if (drive.part().condition == core::Condition::unknown)
    result.why_unknown = "the smart-log has no critical_warning";
  drive.finish();
  return "";
}

DriveOutput parse_output(std::string_view text, const std::string& program,
                         std::string (*read)(DriveOutput&, Node)) {
  DriveOutput result{.sample = {.source = program}};
  const auto documents = parse_documents(text);
  const auto complain = [&](const std::string& error) {
    if (!error.empty()) reject(result.sample, "the output of " + program + " " + error);
  };
  for (const auto& document : documents.all) complain(read(result, Node(document)));
  complain(documents.error);
  auto& sample = result.sample;
  if (sample.parts.empty() && !sample.rejected.empty())
    sample.failure = std::exchange(sample.rejected, {}).front();
  return result;
}

}  // namespace

Result<std::vector<ScannedDrive>> parse_scan(std::string_view text) {
  const auto documents = parse_documents(text);
  if (documents.all.empty()) return failure(documents.error);
  const Node output(documents.all.front());
  if (auto error = version_error(output); !error.empty()) return failure(std::move(error));
  if (!output["json_format_version"] && !output["devices"]) return failure("is not smartctl's");
  std::vector<ScannedDrive> drives;
  for (const auto entry : output["devices"].elements()) {
    const auto device = entry["name"].text();
    const auto type = entry["type"].text();
    if (!device.starts_with('/') || clean(device, device.size()) != device || clean(type) != type)
      return failure("lists the device " + entry["name"].shown() + " of the type " +
                     entry["type"].shown());
    drives.push_back({std::string(device), std::string(type), part_name(device, type),
                      clean(entry["open_error"].text(), core::kMaxFindingTextBytes / 2)});
  }
  if (drives.size() > kMaxDrives)
    return failure("lists more than " + std::to_string(kMaxDrives) + " drives");
  if (drives.empty() && output["smartctl"]["exit_status"].number() > 0)
    return failure("is an error: " + first_message(output));
  return drives;
}

DriveOutput parse_smartctl(std::string_view text) {
  return parse_output(text, "smartctl", read_smartctl);
}

DriveOutput parse_nvme_cli(std::string_view text) {
  return parse_output(text, "nvme", read_nvme_document);
}

}  // namespace wardom::health_linux
