#include <boost/json.hpp>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/base/input/text.hpp"
#include "libha/features/health/bmc/redfish_walk.hpp"
#include "libha/features/health/bmc/sources.hpp"

namespace wardom::health_bmc {
namespace {

namespace fs = std::filesystem;
using redfish::value_at;

constexpr std::string_view kRootUri = "/redfish/v1";
constexpr std::size_t kMaxCapturedBytes = std::size_t{4} * 1024 * 1024;
constexpr const char* kNoOrigin = "capture.invalid";

bool is_file(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

Fetched read_captured(const fs::path& file) {
  if (!is_file(file)) return {};
  std::ifstream stream(file, std::ios::binary);
  auto bytes = input::read_bytes(stream, kMaxCapturedBytes);
  if (bytes) bytes = input::decode(std::move(bytes).value());
  if (!bytes) return {Fetched::Kind::refused, bytes.error().message};
  return {Fetched::Kind::found, std::move(bytes).value()};
}

// The resource that the user has named, and the directory that stands for /redfish/v1.
struct Capture {
  std::string uri;
  fs::path file;
  fs::path root;  // empty: the file is not where its URI says, so links lead nowhere

  Fetched fetch(const std::string& path) const {
    if (path == uri) return read_captured(file);
    if (root.empty() || !path.starts_with(kRootUri)) return {};
    return read_captured(root.string() + path.substr(kRootUri.size()) + "/index.json");
  }
};

Result<Capture> find_capture(const fs::path& given) {
  std::error_code error;
  const auto path = fs::canonical(given, error);
  if (error) return failure(error.message() + "; give a capture's directory or a resource's file");
  Capture capture;
  for (const auto& file :
       {path, path / "redfish/v1/index.json", path / "v1/index.json", path / "index.json"})
    if (capture.file.empty() && is_file(file)) capture.file = file;
  if (capture.file.empty())
    return failure("it has no index.json and no redfish/v1/index.json; give a capture's directory");
  const auto [kind, body] = read_captured(capture.file);
  if (kind != Fetched::Kind::found) return failure(body);
  const auto document = redfish::parse_document(body, "");
  if (!document) return failure("it is not a complete JSON document; capture it again");

  capture.uri = redfish::parse_own_path({kNoOrigin}, body).value_or("/resource");
  capture.uri = capture.uri.substr(0, capture.uri.find('#'));
  if (type_of(document.value()) == "ServiceRoot") capture.uri = kRootUri;
  while (capture.uri.size() > 1 && capture.uri.ends_with('/')) capture.uri.pop_back();
  if (!capture.uri.starts_with(kRootUri)) return capture;
  const auto below = capture.uri.substr(kRootUri.size());
  const auto directory = capture.file.parent_path().string();
  if (directory.ends_with(below))
    capture.root = directory.substr(0, directory.size() - below.size());
  return capture;
}

Result<void> walk_capture(const Capture& capture, core::Sample& sample) {
  Resources resources(redfish::Origin{kNoOrigin});
  resources.begin(
      {.fetch = [&](const std::string& path) { return capture.fetch(path); }, .sample = &sample});
  RedfishLogs logs({});
  RedfishWalk walk(resources, logs, sample);
  if (capture.uri == kRootUri) {
    const auto root = resources.get(capture.uri, Pace::always);
    const auto systems = resources.members(value_at(root, {"Systems"}), Pace::inventory);
    if (systems.size() > 1)
      return failure("it has several systems; give the directory of one, such as " +
                     resources.path_of(systems.front()));
    std::string summary;
    if (systems.empty()) {
      walk.read_resource(resources.path_of(value_at(root, {"Chassis"})));
    } else {
      walk.read_system(resources.path_of(systems.front()), summary);
    }
  } else {
    walk.read_resource(capture.uri);
  }
  walk.finish();
  if (!sample.parts.empty() || !sample.events.empty()) return success();
  return failure("it has no resource that tells of health; give the whole capture");
}

}  // namespace

core::Sample read_redfish_capture(const fs::path& path) {
  core::Sample sample{.source = "redfish"};
  const auto capture = find_capture(path);
  const auto done = capture ? walk_capture(capture.value(), sample) : Result<void>(capture.error());
  if (!done) sample.failure = input::printable(path.string()) + ": " + done.error().message;
  return sample;
}

}  // namespace wardom::health_bmc
