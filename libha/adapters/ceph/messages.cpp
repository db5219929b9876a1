#include "libha/adapters/ceph/messages.hpp"

#include <boost/json.hpp>

#include "libha/base/json/fields.hpp"

namespace wardom::ceph {
namespace {

namespace json = boost::json;

std::vector<std::string> words_of(const json::object& from, const char* key) {
  std::vector<std::string> words;
  for (const auto& word : list_of(from, key))
    if (word.is_string()) words.emplace_back(word.get_string());
  return words;
}

std::optional<json::object> object_in(const std::string& text) {
  boost::system::error_code error;
  auto value = json::parse(text, error);
  if (error || !value.is_object()) return std::nullopt;
  return std::move(value.get_object());
}

}  // namespace

std::string encode(const Request& request) {
  return json::serialize(json::object{{"action", static_cast<int>(request.action)},
                                      {"monitors", json::value_from(request.login.monitors)},
                                      {"config_file", request.login.config_file},
                                      {"user", request.login.user},
                                      {"key", request.login.key},
                                      {"timeout_ms", request.timeout_ms},
                                      {"fsid", request.fsid},
                                      {"pool", request.pool},
                                      {"images", json::value_from(request.images)},
                                      {"addresses", json::value_from(request.addresses)},
                                      {"fenced", json::value_from(request.fenced)},
                                      {"rights", request.rights},
                                      {"volume", request.volume},
                                      {"not_after_ns", request.not_after_ns}});
}

std::optional<Request> decode_request(const std::string& text) {
  const auto in = object_in(text);
  const auto action = in ? count_of(*in, "action") : std::nullopt;
  if (!in || !action || *action > static_cast<int>(Action::lift)) return std::nullopt;
  return Request{static_cast<Action>(*action),
                 {words_of(*in, "monitors"), text_of(*in, "config_file"), text_of(*in, "user"),
                  text_of(*in, "key")},
                 number_of<std::int64_t>(*in, "timeout_ms"),
                 text_of(*in, "fsid"),
                 text_of(*in, "pool"),
                 words_of(*in, "images"),
                 words_of(*in, "addresses"),
                 words_of(*in, "fenced"),
                 flag_of(*in, "rights"),
                 text_of(*in, "volume"),
                 number_of<std::int64_t>(*in, "not_after_ns")};
}

std::string encode(const Reply& reply) {
  return json::serialize(json::object{{"fault", static_cast<int>(reply.fault)},
                                      {"error", reply.error},
                                      {"fsid", reply.fsid},
                                      {"address", reply.address},
                                      {"sources", json::value_from(reply.sources)},
                                      {"may_blocklist", reply.may_blocklist},
                                      {"may_unblock", reply.may_unblock},
                                      {"features", reply.features},
                                      {"watchers", json::value_from(reply.watchers)},
                                      {"barred", reply.barred},
                                      {"broken", json::value_from(reply.broken)}});
}

std::optional<Reply> decode_reply(const std::string& text) {
  const auto in = object_in(text);
  const auto fault = in ? count_of(*in, "fault") : std::nullopt;
  if (!in || !fault || *fault > static_cast<int>(Fault::other)) return std::nullopt;
  return Reply{static_cast<Fault>(*fault),  text_of(*in, "error"),
               text_of(*in, "fsid"),        text_of(*in, "address"),
               words_of(*in, "sources"),    flag_of(*in, "may_blocklist"),
               flag_of(*in, "may_unblock"), number_of<std::uint64_t>(*in, "features"),
               words_of(*in, "watchers"),   flag_of(*in, "barred"),
               words_of(*in, "broken")};
}

}  // namespace wardom::ceph
