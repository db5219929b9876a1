#include "libha/features/reports/delivery/mail_sink.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <iomanip>
#include <locale>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/features/reports/delivery/http.hpp"

namespace wardom::report {
namespace {

using CurlList = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

void append_to(CurlList& list, const std::string& line) {
  list.reset(curl_slist_append(list.release(), line.c_str()));
}

// RFC 2047, since a guest's name may hold any character.
std::string header_text(const std::string& text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '=' && c != '?'; };
  if (std::ranges::all_of(text, is_plain)) return text;
  std::ostringstream out;
  out << "=?UTF-8?Q?" << std::hex << std::uppercase << std::setfill('0');
  for (const char c : text)
    if (is_plain(c) && c != ' ' && c != '_')
      out << c;
    else
      out << '=' << std::setw(2) << unsigned{static_cast<unsigned char>(c)};
  return out.str() + "?=";
}

std::string mail_date(WallTime at) {
  const std::time_t seconds = at.ms / 1000;
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::ostringstream out;
  out.imbue(std::locale::classic());
  out << std::put_time(&parts, "%a, %d %b %Y %T +0000");
  return out.str();
}

std::string with_crlf(std::string_view text) {
  std::string lines;
  for (const char c : text) lines += c == '\n' ? "\r\n" : std::string(1, c);
  return lines;
}

class MailSink final : public Sink {
 public:
  explicit MailSink(ReportSink configured) : configured_(std::move(configured)) {}

  Delivery deliver(const Report& report, std::chrono::milliseconds reach) override {
    const bool logs_in = !configured_.user.empty();
    const bool may_use_clear_text = !logs_in && configured_.url.starts_with("smtp://");
    const auto password = logs_in ? load_secret(configured_.password_file) : std::string();
    if (!password) return {Outcome::unreachable, password.error().message};
    init_curl();
    const std::unique_ptr<CURL, void (*)(CURL*)> handle(curl_easy_init(), curl_easy_cleanup);
    CURL* const easy = handle.get();
    if (easy == nullptr) return {Outcome::unreachable, "no memory"};
    const auto from =
        configured_.mail_from.empty() ? "wardom@" + own_name() : configured_.mail_from;
    CurlList recipients(nullptr, curl_slist_free_all);
    for (const auto& to : configured_.mail_to) append_to(recipients, to);
    const auto headers = headers_of(report, from);
    const std::unique_ptr<curl_mime, void (*)(curl_mime*)> body(curl_mime_init(easy),
                                                                curl_mime_free);
    auto* const part = curl_mime_addpart(body.get());
    const auto text = with_crlf(letter(report));
    curl_mime_data(part, text.data(), text.size());
    curl_mime_type(part, "text/plain; charset=UTF-8");
    curl_mime_encoder(part, "quoted-printable");
    std::array<char, CURL_ERROR_SIZE> why{};
    const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(configured_.timeout);
    curl_easy_setopt(easy, CURLOPT_URL, configured_.url.c_str());
    curl_easy_setopt(easy, CURLOPT_MAIL_FROM, from.c_str());
    curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, recipients.get());
    curl_easy_setopt(easy, CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(easy, CURLOPT_MIMEPOST, body.get());
    // The server's greeting counts as connecting, and mail servers delay it on purpose.
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS,
                     static_cast<long>(std::max(reach, timeout / 2).count()));
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, why.data());
    if (logs_in) {
      curl_easy_setopt(easy, CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_ALL));
      curl_easy_setopt(easy, CURLOPT_USERNAME, configured_.user.c_str());
      curl_easy_setopt(easy, CURLOPT_PASSWORD, password.value().c_str());
    } else if (may_use_clear_text) {
      // As between mail servers (RFC 7435): most have a certificate of their own making, and the
      // other choice is clear text.
      curl_easy_setopt(easy, CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_TRY));
      curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
      curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
    }
    auto done = curl_easy_perform(easy);
    if (done == CURLE_SSL_CONNECT_ERROR && may_use_clear_text) {
      curl_easy_setopt(easy, CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_NONE));
      done = curl_easy_perform(easy);
    }
    if (done == CURLE_OK) return {Outcome::delivered, ""};
    curl_off_t sent = 0;
    curl_easy_getinfo(easy, CURLINFO_SIZE_UPLOAD_T, &sent);
    return {sent > 0 ? Outcome::failed : Outcome::unreachable,
            configured_.url + ": " + (why[0] != '\0' ? why.data() : curl_easy_strerror(done))};
  }

 private:
  [[nodiscard]] CurlList headers_of(const Report& report, const std::string& from) const {
    CurlList headers(nullptr, curl_slist_free_all);
    for (const auto& line :
         {"From: Wardom <" + from + ">", "To: " + joined(configured_.mail_to),
          "Subject: " + header_text(headline(report)), "Date: " + mail_date(report.at),
          "Message-ID: <" + to_hex(report.id) + "@" + report.cluster + ">",
          std::string("Auto-Submitted: auto-generated")})
      append_to(headers, line);
    return headers;
  }

  ReportSink configured_;
};

}  // namespace

std::unique_ptr<Sink> make_mail_sink(const ReportSink& configured) {
  return std::make_unique<MailSink>(configured);
}

}  // namespace wardom::report
