#include "libha/control/request_line.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/envelope.hpp"
#include "libha/control/control_server.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"

namespace wardom::control {
namespace {

namespace json = boost::json;

constexpr const char* kNoObject = "the request is not a JSON object on one line";

// Empty: it is of this version.
std::string version_fault(const json::object& request) {
  const auto* version = request.if_contains(mapping::key_of(&api::Envelope::version));
  if (version == nullptr || *version == json::value(kControlVersion)) return {};
  return "the request is of version " + json::serialize(*version) + ", and this wardomd speaks " +
         std::to_string(kControlVersion) +
         "; who asks and wardomd are of two releases: restart wardomd after an upgrade, guests "
         "run on";
}

bool has_oversized_part(const json::value& request) {
  for (std::vector<const json::value*> open{&request}; !open.empty();) {
    const auto* value = open.back();
    open.pop_back();
    if (value->is_string() && value->get_string().size() > kMaxUserTextBytes) return true;
    if (const auto* list = value->if_array()) {
      if (list->size() > kMaxUserEntries) return true;
      for (const auto& entry : *list) open.push_back(&entry);
    }
    if (const auto* fields = value->if_object()) {
      if (fields->size() > kMaxUserEntries) return true;
      for (const auto& field : *fields) {
        if (field.key().size() > kMaxUserTextBytes) return true;
        open.push_back(&field.value());
      }
    }
  }
  return false;
}

struct TimeAsked {
  std::int64_t patience_ms{0};
};
BOOST_DESCRIBE_STRUCT(TimeAsked, (), (patience_ms))

}  // namespace

RequestLine read_request(std::string_view line) {
  boost::system::error_code failed;
  auto parsed = json::parse(line, failed);
  if (failed || !parsed.is_object()) return {{}, reply_error(kUsage, kNoObject)};
  if (auto fault = version_fault(parsed.get_object()); !fault.empty())
    return {{}, reply_error(kUsage, std::move(fault))};
  return {api::without_claims(std::move(parsed.get_object())), std::nullopt};
}

RequestLine read_user_request(std::string_view line) {
  if (line.size() > kMaxUserRequestBytes) return {{}, oversized_user_request()};
  json::parse_options options;
  options.max_depth = kMaxUserRequestDepth;
  boost::system::error_code failed;
  auto parsed = json::parse(line, failed, {}, options);
  if (failed == json::error::too_deep || has_oversized_part(parsed))
    return {{}, oversized_user_request()};
  if (failed || !parsed.is_object()) return {{}, reply_refused(Refused::malformed, kNoObject)};
  if (auto fault = version_fault(parsed.get_object()); !fault.empty())
    return {{}, reply_refused(Refused::malformed, std::move(fault))};
  return {api::without_claims(std::move(parsed.get_object())), std::nullopt};
}

json::value oversized_user_request() {
  return reply_refused(Refused::size, "the request is too large: without root it may have " +
                                          std::to_string(kMaxUserRequestBytes / 1024) + " KiB, " +
                                          std::to_string(kMaxUserRequestDepth) + " levels, " +
                                          std::to_string(kMaxUserEntries) +
                                          " entries in a list or object, and " +
                                          std::to_string(kMaxUserTextBytes) + " bytes in a text");
}

void sign_request(json::object& request, const Caller& caller) {
  request = api::with_envelope(
      std::move(request),
      {.by = caller.role == Role::root ? "" : caller.user, .caller = to_json(caller)});
}

std::chrono::milliseconds time_asked_by(const json::object& request) {
  constexpr std::chrono::milliseconds kMost = std::chrono::seconds(kMostRequestPatienceSeconds);
  constexpr std::chrono::milliseconds kForTheAnswer = std::chrono::seconds(30);
  const auto asked = mapping::if_read(mapping::read<TimeAsked>(request));
  if (!asked || asked->patience_ms < 0) return {};
  return std::min(std::chrono::milliseconds(asked->patience_ms), kMost - kForTheAnswer) +
         kForTheAnswer;
}

}  // namespace wardom::control
