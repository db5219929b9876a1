#include "agents/wardomctl/audit_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <cstddef>
#include <iostream>
#include <memory>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "agents/wardomctl/audit_text.hpp"
#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/history/times.hpp"
#include "agents/wardomctl/json_text.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/base/json/mapping.hpp"
#include "libha/features/audit/trail/query.hpp"
#include "libha/features/audit/trail/verify.hpp"

namespace wardom::ctl {
namespace {

constexpr std::chrono::seconds kAuditPageTimeout{30};
constexpr std::chrono::minutes kAuditVerifyTimeout{30};
constexpr std::size_t kMaxAuditEntries = 1'000'000;
// Keeps a long listing below the rate at which wardomd refuses a user's requests.
constexpr std::chrono::milliseconds kAuditPageInterval{100};

struct AuditOptions {
  std::string since;
  std::string until;
  std::string host;
  std::string user;
  std::string subject;
  std::string kind;
  std::string text;
  std::size_t limit{audit::kDefaultLimit};
  std::string dir;
  bool as_json{false};
  bool as_csv{false};
};

// Asks wardomd, or reads the files where that is not running or a folder is named.
class AuditSource {
 public:
  AuditSource(std::string socket, const std::string& dir) : socket_(std::move(socket)) {
    if (!dir.empty()) folder_.emplace(dir);
  }

  control::Answer answer(const boost::json::object& request, std::chrono::milliseconds timeout) {
    if (!folder_) {
      std::this_thread::sleep_until(next_request_);
      next_request_ = std::chrono::steady_clock::now() + kAuditPageInterval;
      auto answer = ask(socket_, request, timeout);
      if (answer.heard != control::Heard::nobody || ::access(audit::kDefaultFolder, R_OK) != 0)
        return answer;
      std::cerr << "wardomctl: wardomd is not running; this is from the files of this host alone\n";
      folder_.emplace(audit::kDefaultFolder);
    }
    return from_files(request);
  }

 private:
  control::Answer from_files(const boost::json::object& request) const {
    control::Answer answer;
    if (folder_->chains().empty() && folder_->chains_with_keys().empty()) {
      answer.error = folder_->root().native() + " holds no audit trail that this user can read";
    } else if (request.at("do") == "audit-verify") {
      answer.exit_code = kDone;
      answer.result = audit::verify(*folder_, {});
    } else if (const auto query = audit::query_from(request)) {
      answer.exit_code = kDone;
      answer.result = audit::read_page(*folder_, query.value());
    } else {
      answer.exit_code = kUsage;
      answer.error = query.error().message;
    }
    return answer;
  }

  std::string socket_;
  std::optional<audit::Folder> folder_;
  std::chrono::steady_clock::time_point next_request_;
};

Result<boost::json::object> audit_request(const AuditOptions& options) {
  boost::json::object request{{"do", "audit"},        {"host", options.host},
                              {"user", options.user}, {"subject", options.subject},
                              {"kind", options.kind}, {"text", options.text}};
  for (const auto& [key, text] : {std::pair{"since", options.since}, {"until", options.until}}) {
    if (text.empty()) continue;
    const auto time = past::parse_time(text, audit::now_ms());
    if (!time)
      return failure(std::string("--") + key + " " + printable(text) +
                     ": give a time such as 12h, 7d, 2026-03-01 or \"2026-03-01 18:00\"");
    request[key] = *time;
  }
  return request;
}

int list_audit(const std::string& socket, const AuditOptions& options) {
  auto made = audit_request(options);
  if (!made) return fail(kUsage, made.error().message);
  auto& request = made.value();
  AuditSource source(socket, options.dir);
  boost::json::array entries;
  boost::json::value hosts;
  boost::json::array behind;
  // One more than is shown tells whether there are more.
  do {
    request["limit"] =
        static_cast<std::int64_t>(std::min(options.limit + 1 - entries.size(), audit::kMaxLimit));
    const auto page = source.answer(request, kAuditPageTimeout);
    if (page.exit_code != kDone) return fail(page.exit_code, page.error);
    for (const auto& entry : field_list(page.result, "entries")) entries.push_back(entry);
    hosts = field_list(page.result, "hosts");
    behind = field_list(page.result, "behind");
    request["cursor"] = json_lookup::text_at(page.result, "/next");
  } while (entries.size() <= options.limit && request["cursor"] != "");
  const bool more = entries.size() > options.limit;
  if (more) entries.resize(options.limit);
  std::ranges::reverse(entries);
  if (options.as_json)
    std::cout << json_text({{"entries", std::move(entries)},
                            {"more", more},
                            {"hosts", hosts},
                            {"behind", behind}})
              << "\n";
  else
    std::cout << (options.as_csv ? audit_csv(entries)
                                 : audit_table(entries, Paint(stdout_takes_colours())));
  if (!behind.empty() && !options.as_json)
    std::cerr << "wardomctl: this host still lacks entries of " << serialize(behind)
              << "; ask again later, or ask those hosts\n";
  if (more && !options.as_json)
    std::cerr << "wardomctl: older entries are left out; --limit or --until shows them\n";
  return kDone;
}

int verify_audit(const std::string& socket, const AuditOptions& options) {
  const std::chrono::milliseconds timeout = kAuditVerifyTimeout;
  const auto answer =
      AuditSource(socket, options.dir)
          .answer({{"do", "audit-verify"}, {"patience_ms", timeout.count()}}, timeout);
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  std::cout << (options.as_json ? json_text(answer.result) + "\n"
                                : audit_verdict(answer.result, Paint(stdout_takes_colours())));
  return json_lookup::value_at(answer.result, "/intact") == true ? kDone : kFailed;
}

}  // namespace

void add_audit_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<AuditOptions>();
  auto* list = app.add_subcommand("audit", "Who changed what, on all hosts of the domain");
  auto* verify = list->add_subcommand(
      "verify", "Check that no entry was changed or removed; exit 1 if one was");
  for (auto* command : {list, verify}) {
    add_json_flag(*command, options->as_json);
    command->add_option("--dir", options->dir, "Read this folder, and do not ask wardomd");
  }
  list->add_flag("--csv", options->as_csv, "For a spreadsheet")->excludes("--json");
  list->add_option("--since", options->since, "Such as 12h, 7d or \"2026-03-01 18:00\"");
  list->add_option("--until", options->until, "The same; default: now");
  list->add_option("--host", options->host, "Recorded on this host");
  list->add_option("--user", options->user, "By this user; wardom: by Wardom itself");
  list->add_option("--subject", options->subject, "About this guest or host");
  list->add_option("--kind", options->kind, "Of this kind")
      ->check(CLI::IsMember(mapping::enumerators<audit::Kind>().words));
  list->add_option("--text", options->text, "With this text anywhere, in upper or lower case");
  list->add_option("--limit", options->limit, "The newest so many")
      ->check(CLI::Range(std::size_t{1}, kMaxAuditEntries))
      ->capture_default_str();
  list->callback([options, verify, &socket, &exit_code] {
    exit_code = verify->parsed() ? verify_audit(socket, *options) : list_audit(socket, *options);
  });
}

}  // namespace wardom::ctl
