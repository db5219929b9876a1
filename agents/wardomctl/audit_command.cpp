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
#include <tuple>
#include <utility>
#include <vector>

#include "agents/wardomctl/audit_text.hpp"
#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/history/times.hpp"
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
  api::AuditRequest filters;
  std::size_t limit{audit::kDefaultLimit};
  std::string dir;
  bool as_json{false};
  bool as_csv{false};
};

struct AuditListing {
  std::vector<api::CheckedEntry> entries{};  // the oldest first
  bool more{false};
  std::vector<std::string> hosts{};
  std::vector<std::string> behind{};
};
BOOST_DESCRIBE_STRUCT(AuditListing, (), (entries, more, hosts, behind))

// Asks wardomd, or reads the files where that is not running or a folder is named.
class AuditSource {
 public:
  AuditSource(std::string socket, const std::string& dir) : socket_(std::move(socket)) {
    if (!dir.empty()) folder_.emplace(dir);
  }

  template <class Command>
  control::Called<typename Command::Reply> answer(const typename Command::Request& request,
                                                  std::chrono::milliseconds timeout) {
    if (!folder_) {
      std::this_thread::sleep_until(next_request_);
      next_request_ = std::chrono::steady_clock::now() + kAuditPageInterval;
      auto answer = call<Command>(socket_, request, timeout);
      if (answer.heard != control::Heard::nobody || ::access(audit::kDefaultFolder, R_OK) != 0)
        return answer;
      std::cerr << "wardomctl: wardomd is not running; this is from the files of this host alone\n";
      folder_.emplace(audit::kDefaultFolder);
    }
    control::Called<typename Command::Reply> answer;
    if (folder_->chains().empty() && folder_->chains_with_keys().empty()) {
      answer.error = folder_->root().native() + " holds no audit trail that this user can read";
    } else if (auto reply = from_files(request)) {
      answer.exit_code = kDone;
      answer.result = mapping::write(reply.value());
      answer.reply = std::move(reply).value();
    } else {
      answer.exit_code = kUsage;
      answer.error = reply.error().message;
    }
    return answer;
  }

 private:
  Result<api::AuditVerdict> from_files(const api::AuditVerifyRequest& /*request*/) const {
    return audit::verify(*folder_, {});
  }

  Result<api::AuditPage> from_files(const api::AuditRequest& request) const {
    const auto within_limits = mapping::read<api::AuditRequest>(mapping::write(request));
    if (!within_limits) return within_limits.error();
    const auto query = audit::query_from(request);
    if (!query) return query.error();
    return audit::read_page(*folder_, query.value());
  }

  std::string socket_;
  std::optional<audit::Folder> folder_;
  std::chrono::steady_clock::time_point next_request_;
};

Result<api::AuditRequest> audit_request(const AuditOptions& options) {
  auto request = options.filters;
  for (const auto& [option, text, target] : {std::tuple{"--since ", options.since, &request.since},
                                             {"--until ", options.until, &request.until}}) {
    if (text.empty()) continue;
    const auto time = past::parse_time(text, audit::now_ms());
    if (!time)
      return failure(option + printable(text) +
                     ": give a time such as 12h, 7d, 2026-03-01 or \"2026-03-01 18:00\"");
    *target = *time;
  }
  return request;
}

int list_audit(const std::string& socket, const AuditOptions& options) {
  auto made = audit_request(options);
  if (!made) return fail(kUsage, made.error().message);
  auto& request = made.value();
  AuditSource source(socket, options.dir);
  AuditListing listing;
  auto& [entries, more, hosts, behind] = listing;
  // One more than is shown tells whether there are more.
  do {
    request.limit = std::min(options.limit + 1 - entries.size(), audit::kMaxLimit);
    const auto page = source.answer<api::ListAudit>(request, kAuditPageTimeout);
    if (!page.reply) return fail(page.exit_code, page.error);
    entries.insert(entries.end(), page.reply->entries.begin(), page.reply->entries.end());
    hosts = page.reply->hosts;
    behind = page.reply->behind;
    request.cursor = page.reply->next.value_or("");
  } while (entries.size() <= options.limit && !request.cursor.empty());
  more = entries.size() > options.limit;
  if (more) entries.resize(options.limit);
  std::ranges::reverse(entries);
  if (options.as_json)
    print_json(mapping::write(listing));
  else
    std::cout << (options.as_csv ? audit_csv(entries)
                                 : audit_table(entries, Paint(stdout_takes_colours())));
  if (!behind.empty() && !options.as_json)
    std::cerr << "wardomctl: this host still lacks entries of " << serialize(mapping::write(behind))
              << "; ask again later, or ask those hosts\n";
  if (more && !options.as_json)
    std::cerr << "wardomctl: older entries are left out; --limit or --until shows them\n";
  return kDone;
}

int verify_audit(const std::string& socket, const AuditOptions& options) {
  const auto answer = AuditSource(socket, options.dir)
                          .answer<api::VerifyAudit>({kAuditVerifyTimeout}, kAuditVerifyTimeout);
  const int exit_code = show(answer, options.as_json, audit_verdict);
  return answer.reply && !answer.reply->intact ? kFailed : exit_code;
}

}  // namespace

void add_audit_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<AuditOptions>();
  auto* list = app.add_subcommand("audit", "Who changed what, on all hosts of the domain");
  auto* verify = list->add_subcommand(
      "verify", "Check that no entry was changed or removed; exit 1 if one was");
  add_json_flag<AuditListing>(*list, options->as_json);
  add_json_flag<api::AuditVerdict>(*verify, options->as_json);
  for (auto* command : {list, verify})
    command->add_option("--dir", options->dir, "Read this folder, and do not ask wardomd");
  list->add_flag("--csv", options->as_csv, "For a spreadsheet")->excludes("--json");
  list->add_option("--since", options->since, "Such as 12h, 7d or \"2026-03-01 18:00\"");
  list->add_option("--until", options->until, "The same; default: now");
  list->add_option("--host", options->filters.host, "Recorded on this host");
  list->add_option("--user", options->filters.user, "By this user; wardom: by Wardom itself");
  list->add_option("--subject", options->filters.subject, "About this guest or host");
  list->add_option("--kind", options->filters.kind, "Of this kind")
      ->check(CLI::IsMember(mapping::enumerators<audit::Kind>().words));
  list->add_option("--text", options->filters.text,
                   "With this text anywhere, in upper or lower case");
  list->add_option("--limit", options->limit, "The newest so many")
      ->check(CLI::Range(std::size_t{1}, kMaxAuditEntries))
      ->capture_default_str();
  list->callback([options, verify, &socket, &exit_code] {
    exit_code = verify->parsed() ? verify_audit(socket, *options) : list_audit(socket, *options);
  });
}

}  // namespace wardom::ctl
