#include "libha/config/mail_keys.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include "libha/config/values.hpp"

namespace wardom {
namespace {

constexpr std::size_t kMaxRecipients = 16;
constexpr std::size_t kMaxMailAddressBytes = 254;

bool is_one_ascii_word(const std::string& text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

bool is_mail_address(const std::string& text) {
  return text.size() <= kMaxMailAddressBytes && is_one_ascii_word(text) &&
         std::ranges::count(text, '@') == 1 && !text.starts_with('@') && !text.ends_with('@') &&
         text.find_first_of("<>,;:\"()") == std::string::npos;
}

bool is_smtp_url(const std::string& text) {
  if (!text.starts_with("smtp://") && !text.starts_with("smtps://")) return false;
  const auto rest = text.substr(text.find("//") + 2);
  return text.size() <= kMaxReportTargetBytes && is_one_ascii_word(text) && !text.contains('@') &&
         parse_host_port(rest.substr(0, rest.find('/')));
}

}  // namespace

void read_mail_keys(toml_text::Section& section, ReportSink& sink) {
  const auto address = [&](const toml::node& node, const char* key, const std::string& text) {
    if (!is_mail_address(text))
      section.report(node, key,
                     "has " + toml_text::in_quotes(text) +
                         "; give a bare address, such as admins@example.org, or a list of them");
    return text;
  };
  sink.kind = ReportSink::Kind::mail;
  const auto& mail = *section.get("mail");
  if (const auto* one = mail.as_string())
    sink.mail_to = {address(mail, "mail", one->get())};
  else if (section.strings("mail",
                           [&](const toml::node& node, const std::string& text) {
                             sink.mail_to.push_back(address(node, "mail", text));
                           }) &&
           (sink.mail_to.empty() || sink.mail_to.size() > kMaxRecipients))
    section.report(mail, "mail", "needs 1 to " + std::to_string(kMaxRecipients) + " addresses");
  const auto* from = section.get("from");
  if (const auto text = section.text(from, "from")) sink.mail_from = address(*from, "from", *text);
  const auto* server = section.get("smtp");
  sink.url = section.text(server, "smtp").value_or("smtp://localhost");
  if (!is_smtp_url(sink.url))
    section.report(*server, "smtp",
                   "is no URL of a mail server; give smtp://HOST[:PORT] or smtps://HOST[:PORT], "
                   "without a password");
  sink.user = section.text(section.get("user"), "user").value_or("");
  if (!sink.user.empty())
    section.path(section.need("password_file", "\"/…\""), "password_file", sink.password_file);
  else if (const auto* password = section.get("password_file"))
    section.report(*password, "password_file", "needs `user` beside it");
}

}  // namespace wardom
