#include "libha/features/health/remedies/nova_api.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>
#include <chrono>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/config/values.hpp"
#include "libha/features/health/protocol/plain_text.hpp"

namespace wardom::health {
namespace {

using json_lookup::list_at;
using json_lookup::text_at;
using json_lookup::value_at;

constexpr std::size_t kMaxNovaAnswerBytes = 4 * 1024 * 1024;
constexpr std::size_t kInstancesPerPage = 100;
constexpr std::size_t kMaxInstances = 4096;  // of one host
constexpr std::size_t kMaxInstanceNameBytes = 64;
constexpr std::size_t kMaxNovaReasonBytes = 200;
constexpr long kHttpUnauthorized = 401;
constexpr long kHttpNotFound = 404;
constexpr long kHttpTooManyRequests = 429;
constexpr long kHttpServerError = 500;
constexpr long kHttpUnavailable = 503;
// Ussuri: the first whose events say what has failed.
constexpr const char* kEventDetailsMicroversion = "2.84";

std::string url_encoded(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || c == '-' || c == '.' || c == '_')
      encoded += c;
    else
      encoded += {'%', kDigits[byte / 16], kDigits[byte % 16]};
  }
  return encoded;
}

// It becomes a segment of a path.
bool is_nova_id(const std::string& id) { return is_name(id, false); }

// A refusal is {"badRequest": {"code": 400, "message": "…"}}, under one of many names.
std::string message_in(const boost::json::value& body) {
  if (const auto* refusal = body.if_object(); refusal != nullptr && !refusal->empty())
    if (const auto message = text_at(refusal->begin()->value(), "/message"); !message.empty())
      return ": " + plain_text(message, kMaxNovaReasonBytes);
  return {};
}

Result<NovaInstance> instance_in(const boost::json::value& server) {
  NovaInstance instance{
      text_at(server, "/id"), plain_text(text_at(server, "/name"), kMaxInstanceNameBytes),
      plain_text(text_at(server, "/status"), kMaxInstanceNameBytes),
      plain_text(text_at(server, "/OS-EXT-STS:task_state"), kMaxInstanceNameBytes),
      text_at(server, "/OS-EXT-SRV-ATTR:host")};
  if (!is_nova_id(instance.id)) return failure("Nova lists an instance without a valid ID");
  if (!server.get_object().contains("OS-EXT-SRV-ATTR:host"))
    return failure("Nova does not say on which host an instance runs: the user lacks its rights");
  if (instance.name.empty()) instance.name = instance.id;
  return instance;
}

bool has_next_page(const boost::json::value& page) {
  return std::ranges::any_of(list_at(page, "/servers_links"),
                             [](const auto& link) { return text_at(link, "/rel") == "next"; });
}

}  // namespace

NovaApi::NovaApi(Config::Nova settings, const std::atomic<bool>& cancel)
    : settings_(std::move(settings)),
      cancel_(cancel),
      keystone_({settings_.keystone, settings_.user, settings_.project, settings_.password_file,
                 settings_.domain}) {}

Result<std::string> NovaApi::endpoint(const report::HttpRequest& like) {
  if (!settings_.url.empty()) return settings_.url;
  if (const auto failed = keystone_.log_in(like)) return failure(input::printable(failed->why));
  std::set<std::string> urls;
  for (const auto& one : keystone_.catalog())
    if (one.type == "compute" && one.interface == settings_.interface && is_http_url(one.url) &&
        (settings_.region.empty() || one.region == settings_.region))
      urls.insert(one.url.substr(0, one.url.find_last_not_of('/') + 1));
  if (urls.size() == 1) return *urls.begin();
  keystone_.log_out();  // the catalog may be mended
  return failure("Keystone's catalog has " + std::to_string(urls.size()) + " " +
                 settings_.interface +
                 " endpoints of type compute; give `region`, `interface` or `url` in [nova]");
}

NovaApi::Reply NovaApi::call(const Call& call) {
  report::HttpRequest request;
  request.connect = request.timeout =
      std::chrono::ceil<std::chrono::milliseconds>(settings_.timeout);
  request.ca_file = settings_.ca_file;
  request.max_answer_bytes = kMaxNovaAnswerBytes;
  request.cancel = &cancel_;
  const auto base = endpoint(request);
  if (!base) return {.error = base.error().message};
  request.url = base.value() + call.path;
  request.headers = {"Accept: application/json", "Content-Type: application/json",
                     std::string("OpenStack-API-Version: compute ") + call.microversion};
  if (!call.body.is_null()) request.body = boost::json::serialize(call.body);
  request.put = call.put;
  const auto [answer, no_login] = keystone_.send(request);
  if (no_login) return {.error = input::printable(no_login->why)};
  Reply reply{answer.sent, answer.status};
  boost::system::error_code error;
  reply.body = boost::json::parse(answer.body, error);
  if (!answer.error.empty())
    reply.error = "Nova: " + input::printable(answer.error);
  else if (answer.status / 100 != 2)
    reply.error = "Nova: HTTP status " + std::to_string(answer.status) + message_in(reply.body);
  return reply;
}

Result<NovaService> NovaApi::service_of(const std::string& host) {
  const auto reply = call({"/os-services?binary=nova-compute&host=" + url_encoded(host)});
  if (!reply.error.empty()) return failure(reply.error);
  if (!value_at(reply.body, "/services").is_array())
    return failure("the answer is no list of Nova's services; `url` has to end in /v2.1");
  for (const auto& service : list_at(reply.body, "/services")) {
    if (text_at(service, "/host") != host || text_at(service, "/binary") != "nova-compute")
      continue;
    const auto id = text_at(service, "/id");
    if (!is_nova_id(id))
      return failure("Nova gives its service no UUID: its cell is down, or it is older than Pike");
    return NovaService{id, text_at(service, "/status") == "disabled",
                       text_at(service, "/disabled_reason")};
  }
  return failure("Nova has no nova-compute on the host \"" + input::printable(host) +
                 "\"; give its name there as `nova_host` in its [[host]]");
}

Result<void> NovaApi::update(const NovaService& service, boost::json::value change) {
  const auto reply = call({"/os-services/" + service.id, std::move(change), true});
  if (!reply.error.empty()) return failure(reply.error);
  return success();
}

Result<void> NovaApi::disable(const NovaService& service, const std::string& reason) {
  return update(service, boost::json::object{{"status", "disabled"}, {"disabled_reason", reason}});
}

Result<void> NovaApi::enable(const NovaService& service) {
  return update(service, boost::json::object{{"status", "enabled"}});
}

// The link to the next page is not followed: the token goes to the configured endpoint alone.
Result<std::vector<NovaInstance>> NovaApi::instances_on(const std::string& host) {
  const auto first = "/servers/detail?all_tenants=1&host=" + url_encoded(host) +
                     "&limit=" + std::to_string(kInstancesPerPage);
  std::vector<NovaInstance> instances;
  std::set<std::string> listed;
  for (auto path = first;;) {
    const auto reply = call({path});
    if (!reply.error.empty()) return failure(reply.error);
    const auto* servers = value_at(reply.body, "/servers").if_array();
    if (servers == nullptr) return failure("Nova's answer is no list of instances");
    for (const auto& server : *servers) {
      auto instance = instance_in(server);
      if (!instance) return failure(instance.error().message);
      if (!listed.insert(instance.value().id).second)
        return failure("Nova lists the instance " + instance.value().id + " twice");
      if (listed.size() > kMaxInstances)
        return failure("Nova lists over " + std::to_string(kMaxInstances) + " instances here");
      path = first;
      path.append("&marker=").append(instance.value().id);
      // Nova passes over a filter that the user may not use.
      if (instance.value().host == host) instances.push_back(std::move(instance).value());
    }
    if (servers->empty() || !has_next_page(reply.body)) return instances;
  }
}

Result<std::optional<NovaInstance>> NovaApi::instance(const std::string& id) {
  const auto reply = call({"/servers/" + url_encoded(id)});
  if (reply.status == kHttpNotFound) return std::optional<NovaInstance>();
  if (!reply.error.empty()) return failure(reply.error);
  auto instance = instance_in(value_at(reply.body, "/server"));
  if (!instance) return failure(instance.error().message);
  return std::optional(std::move(instance).value());
}

NovaApi::Asked NovaApi::live_migrate(const std::string& id) {
  const boost::json::object how{{"host", nullptr}, {"block_migration", "auto"}};
  const auto reply = call(
      {"/servers/" + url_encoded(id) + "/action", boost::json::object{{"os-migrateLive", how}}});
  if (reply.error.empty()) return {};
  if (!reply.sent || reply.status == kHttpUnauthorized || reply.status == kHttpTooManyRequests ||
      reply.status == kHttpUnavailable)
    return {Asked::Is::not_sent, reply.error};
  const bool open = reply.status == 0 || reply.status >= kHttpServerError;
  return {open ? Asked::Is::unanswered : Asked::Is::refused, reply.error};
}

std::string NovaApi::why_migration_failed(const std::string& id) {
  const auto path = "/servers/" + url_encoded(id) + "/os-instance-actions";
  const auto actions = call({path});
  for (const auto& action : list_at(actions.body, "/instanceActions")) {  // the newest first
    if (text_at(action, "/action") != "live-migration") continue;
    const auto told = call({.path = path + "/" + url_encoded(text_at(action, "/request_id")),
                            .microversion = kEventDetailsMicroversion});
    for (const auto& event : list_at(told.body, "/instanceAction/events"))
      if (const auto details = text_at(event, "/details"); !details.empty())
        return plain_text(input::trim(details), kMaxNovaReasonBytes);
    break;
  }
  return {};
}

}  // namespace wardom::health
