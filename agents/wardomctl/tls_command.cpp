#include "agents/wardomctl/tls_command.hpp"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <iostream>
#include <memory>
#include <thread>
#include <vector>

#include "agents/wardomctl/audit_record.hpp"
#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/json_text.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/features/migration/tls/setup_run.hpp"
#include "libha/features/migration/tls/validity.hpp"

namespace wardom::ctl {
namespace {

constexpr int kDefaultCertificateDays = 1825;
constexpr int kMaxCertificateDays = 7300;
constexpr std::chrono::seconds kTlsAskTimeout{30};  // longer than wardomd waits for another host
constexpr std::chrono::seconds kTlsReportTimeout{10};
constexpr std::chrono::milliseconds kTlsReportPoll{100};

struct TlsOptions {
  int days{kDefaultCertificateDays};
  bool replace{false};
  bool disable{false};
  bool if_due{false};
  std::vector<std::string> skip;
  bool as_json{false};
};

tls::SetupLink link_through(const std::string& socket) {
  return {[socket](const std::string& host,
                   boost::json::object request) -> Result<boost::json::object> {
            request["do"] = "migration-tls-forward";
            request["host"] = host;
            request["by"] = who();
            request["audited"] = true;
            auto answer = ask(socket, request, kTlsAskTimeout);
            if (answer.exit_code != kDone) return failure(printable(answer.error));
            if (!answer.result.is_object()) return failure("its reply makes no sense");
            return std::move(answer.result.get_object());
          },
          [](const std::string& line) { std::cerr << line << "\n"; }};
}

// Until the hosts have reported their new certificates, a migration could be refused for the old.
void await_tls_reports(const std::string& socket, const std::vector<tls::HostSetUp>& hosts) {
  const auto until = std::chrono::steady_clock::now() + kTlsReportTimeout;
  while (std::chrono::steady_clock::now() < until) {
    const auto status = ask(socket, {{"do", "status"}}, kAskPatience);
    boost::system::error_code error;
    const auto* shown = status.result.find_pointer("/migration_tls", error);
    if (shown == nullptr) return;
    const auto is_reported = [&](const tls::HostSetUp& host) {
      return std::ranges::any_of(field_list(*shown, "hosts"), [&](const auto& one) {
        return field_text(one, "name") == host.name && field_text(one, "fault").empty() &&
               field_text(one, "expires_ms") == std::to_string(host.not_after * 1000);
      });
    };
    if (std::ranges::all_of(hosts, is_reported)) return;
    std::this_thread::sleep_for(kTlsReportPoll);
  }
}

int print_set_up(const std::vector<tls::HostSetUp>& hosts, const TlsOptions& options) {
  boost::json::array list;
  std::string backups;
  for (const auto& host : hosts) {
    list.push_back(boost::json::object{
        {"name", host.name},
        {"directory", host.directory},
        {"expires_ms", host.not_after * 1000},
        {"backup", host.backup.empty() ? boost::json::value() : boost::json::value(host.backup)}});
    if (!host.backup.empty())
      backups += host.name + ": the earlier files are in " + printable(host.backup) + "\n";
  }
  if (options.as_json) {
    std::cout << json_text(boost::json::object{{"required", true},
                                               {"hosts", list},
                                               {"skipped", boost::json::value_from(options.skip)}})
              << "\n";
    return kDone;
  }
  std::cout << backups << "migrations are encrypted; the certificates expire at "
            << tls::time_text(hosts.front().not_after) << ", and this command renews them\n";
  if (!options.skip.empty())
    std::cout << "no guest can migrate to or from " << joined(options.skip)
              << " until it is run again without --skip\n";
  return kDone;
}

int disable_tls(const tls::SetupLink& link, const std::vector<tls::HostNames>& hosts,
                bool as_json) {
  if (const auto ended = tls::disable(link, hosts); !ended)
    return fail(kFailed, ended.error().message);
  std::cout << (as_json ? json_text(boost::json::object{{"required", false}})
                        : "encryption is off: guests' memory travels in clear when they migrate")
            << "\n";
  return kDone;
}

int tls_setup(const std::string& socket, const TlsOptions& options) {
  const auto domain = ask(socket, {{"do", "migration-tls-hosts"}}, kAskPatience);
  if (domain.exit_code != kDone) return fail(domain.exit_code, domain.error);
  tls::SetupWishes wishes{{},
                          std::time(nullptr),
                          std::chrono::days{options.days},
                          options.replace,
                          !options.skip.empty()};
  auto unknown = options.skip;
  std::string unreachable;
  for (const auto& host : field_list(domain.result, "hosts")) {
    const auto name = field_text(host, "name");
    if (std::erase(unknown, name) > 0) continue;
    if (const auto why = field_text(host, "unreachable"); !why.empty())
      unreachable.append(name).append(": ").append(why).append("\n");
    wishes.hosts.push_back({name, {field_text(host, "mgmt"), field_text(host, "storage")}});
  }
  if (!unknown.empty())
    return fail(kUsage, "--skip: this domain has no host " + printable(joined(unknown)) +
                            "; `wardomctl host list` names its hosts");
  if (wishes.hosts.empty()) return fail(kUsage, "--skip leaves no host; name fewer");
  if (!unreachable.empty())
    return fail(kFailed, unreachable +
                             "nothing was changed; start corosync and wardomd there and run the "
                             "command again. A renewal, or --disable, can leave a host out with "
                             "--skip HOST");
  const auto link = link_through(socket);
  if (options.disable) return disable_tls(link, wishes.hosts, options.as_json);
  const auto done = tls::set_up(link, wishes);
  if (!done) return fail(kFailed, done.error().message);
  await_tls_reports(socket, done.value());
  return print_set_up(done.value(), options);
}

// For wardom-renew.timer, which runs on every host: the decider renews certificates that tls-setup
// has made once a third of their lifetime is left, or 45 days. false: nothing is due.
bool plan_renewal(const boost::json::value& status, TlsOptions& options) {
  using json_lookup::value_at;
  using std::chrono::days;
  using std::chrono::milliseconds;
  constexpr days kRenewWithin{45};
  constexpr days kWithoutMissingHostsWithin{7};
  if (value_at(status, "/migration_tls/by_setup") != true ||
      value_at(status, "/decider") != value_at(status, "/self"))
    return false;
  const auto time_at = [](const boost::json::value& of, const char* pointer) {
    const auto* ms = value_at(of, pointer).if_int64();
    return milliseconds{ms == nullptr ? 0 : *ms};
  };
  auto left = milliseconds::max();
  auto lifetime = milliseconds::zero();
  for (const auto& host : json_lookup::list_at(status, "/migration_tls/hosts")) {
    if (value_at(host, "/expires_ms").is_null()) continue;
    left = std::min(left, time_at(host, "/expires_ms") - time_at(status, "/now_ms"));
    lifetime = std::max(lifetime, time_at(host, "/expires_ms") - time_at(host, "/issued_ms"));
  }
  if (lifetime > lifetime.zero())
    options.days = std::clamp(static_cast<int>((lifetime - tls::kBackdating) / days{1}), 1,
                              kMaxCertificateDays);
  for (const auto& host : field_list(status, "hosts"))
    if (const auto state = field_text(host, "state");
        left < kWithoutMissingHostsWithin && state != "alive" && state != "maintenance")
      options.skip.push_back(field_text(host, "name"));
  // As of a host that has missed a renewal.
  const auto unusable = [](const boost::json::value& problem) {
    return field_text(problem, "id") == "certificates-unusable";
  };
  return left <= std::min<milliseconds>(kRenewWithin, milliseconds{days{options.days}} / 3) ||
         std::ranges::any_of(field_list(status, "problems"), unusable);
}

}  // namespace

void add_tls_command(CLI::App& migration, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<TlsOptions>();
  auto* setup = migration.add_subcommand(
      "tls-setup",
      "Make or renew every host's certificate, and encrypt all migrations from then on");
  add_json_flag(*setup, options->as_json);
  auto* days = setup->add_option("--days", options->days, "How long the certificates are valid")
                   ->check(CLI::Range(1, kMaxCertificateDays))
                   ->capture_default_str();
  auto* replace = setup->add_flag("--replace", options->replace,
                                  "Replace certificates that Wardom has not made; keeps a backup");
  setup->add_option("--skip", options->skip, "Leave out hosts that are down: HOST[,HOST...]")
      ->delimiter(',')
      ->allow_extra_args(false);
  setup->add_flag("--disable", options->disable, "Stop encrypting migrations, on all hosts")
      ->excludes(days)
      ->excludes(replace);
  setup->add_flag("--if-due", options->if_due, "Only renew, and only if that is due; for a timer")
      ->excludes(days)
      ->excludes(replace)
      ->excludes("--disable");
  setup->callback([options, setup, &socket, &exit_code] {
    if (options->if_due) {
      const auto status = ask(socket, {{"do", "status"}}, kAskPatience);
      if (status.exit_code != kDone) exit_code = fail(status.exit_code, status.error);
      if (status.exit_code != kDone) return;
      if (!plan_renewal(status.result, *options)) {
        std::cout << (options->as_json ? R"({"due":false})" : "no renewal is due here") << "\n";
        return;
      }
    }
    exit_code = audited(*setup, [&] { return tls_setup(socket, *options); });
  });
}

}  // namespace wardom::ctl
