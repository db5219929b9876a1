#include "libha/features/access/redaction.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "libha/adapters/libvirt/guestxml/redact.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/features/reports/delivery/sink.hpp"

namespace wardom::daemon {
namespace {

constexpr std::string_view kAfterScheme = "://";

std::string redacted_url(std::string_view url) {
  const auto query = url.find('?');
  auto shown = std::string(url.substr(0, query));
  if (const auto login = shown.rfind('@', shown.find('/')); login != std::string::npos)
    shown.replace(0, login, guestxml::kRedacted);
  return query == std::string_view::npos ? shown : shown + "?" + guestxml::kRedacted;
}

std::string with_redacted_urls(std::string_view text) {
  std::string shown;
  for (auto at = text.find(kAfterScheme); at != std::string_view::npos;
       at = text.find(kAfterScheme)) {
    const auto begin = at + kAfterScheme.size();
    const auto end = std::min(text.find_first_of(" \t\n\"`", begin), text.size());
    shown.append(text.substr(0, begin)).append(redacted_url(text.substr(begin, end - begin)));
    text.remove_prefix(end);
  }
  return shown.append(text);
}

// Where the name of a finding about <qemu:commandline> begins to quote the argument.
std::size_t qemu_argument_in(std::string_view text) {
  constexpr std::string_view kLead = "argument:";
  for (auto at = text.find(kLead); at != std::string_view::npos; at = text.find(kLead, at + 1))
    if (!text.substr(at + kLead.size()).starts_with(' ')) return at + kLead.size();
  return std::string_view::npos;
}

void redact_text(boost::json::string& text) {
  if (const auto quote = std::min(report::quote_in(text), qemu_argument_in(text));
      quote < text.size())
    text = std::string(text.subview(0, quote)) + guestxml::kRedacted;
  if (std::string_view(text).find(kAfterScheme) != std::string_view::npos)
    text = with_redacted_urls(text);
}

}  // namespace

std::string without_secrets(std::string_view text) {
  boost::json::string shown(text);
  redact_text(shown);
  return std::string(shown);
}

void redact_reply(boost::json::value& reply) {
  for (std::vector open{&reply}; !open.empty();) {
    auto* value = open.back();
    open.pop_back();
    if (auto* text = value->if_string()) redact_text(*text);
    if (auto* list = value->if_array())
      for (auto& entry : *list) open.push_back(&entry);
    if (auto* fields = value->if_object())
      for (auto& field : *fields) {
        if (field.key() == "xml" && field.value().is_string())
          field.value() = guestxml::redacted(field.value().get_string());
        if (field.key() != control::kSerializedResult) open.push_back(&field.value());
      }
  }
}

}  // namespace wardom::daemon
