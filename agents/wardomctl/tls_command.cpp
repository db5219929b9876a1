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
#include "libha/features/migration/tls/setup_run.hpp"
#include "libha/features/migration/tls/validity.hpp"

namespace wardom::tls {

BOOST_DESCRIBE_STRUCT(HostSetUp, (), (name, directory, backup))
static void json_keys(mapping::Keys<HostSetUp>& keys) {
  keys.null_if_default(&HostSetUp::backup)
      .derive_before(&HostSetUp::backup, "expires_ms",
                     [](const HostSetUp& host) { return host.not_after * 1000; });
}

}  // namespace wardom::tls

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

struct TlsEnabled {
  bool required{true};
  std::vector<tls::HostSetUp> hosts{};
  std::vector<std::string> skipped{};
};
BOOST_DESCRIBE_STRUCT(TlsEnabled, (), (required, hosts, skipped))
struct TlsDisabled {
  bool required{false};
};
BOOST_DESCRIBE_STRUCT(TlsDisabled, (), (required))
struct TlsNotDue {
  bool due{false};
};
BOOST_DESCRIBE_STRUCT(TlsNotDue, (), (due))

tls::SetupLink link_through(const std::string& socket) {
  return {
      [socket](const std::string& host, api::TlsStepRequest request) -> Result<api::TlsStepReply> {
        request.host = host;
        request.audited = true;
        const auto answer = call<api::ForwardTlsStep>(socket, request, kTlsAskTimeout, who());
        if (!answer.reply) return failure(printable(answer.error));
        return *answer.reply;
      },
      [](const std::string& line) { std::cerr << line << "\n"; }};
}

// Until the hosts have reported their new certificates, a migration could be refused for the old.
void await_tls_reports(const std::string& socket, const std::vector<tls::HostSetUp>& hosts) {
  const auto until = std::chrono::steady_clock::now() + kTlsReportTimeout;
  while (std::chrono::steady_clock::now() < until) {
    const auto status = call<api::GetStatus>(socket, {}, kAskPatience).reply;
    if (!status || !status->migration_tls) return;
    const auto is_reported = [&](const tls::HostSetUp& host) {
      return std::ranges::any_of(status->migration_tls->hosts, [&](const auto& one) {
        return one.name == host.name && one.fault.value_or("").empty() &&
               one.expires_ms == host.not_after * 1000;
      });
    };
    if (std::ranges::all_of(hosts, is_reported)) return;
    std::this_thread::sleep_for(kTlsReportPoll);
  }
}

int print_set_up(const std::vector<tls::HostSetUp>& hosts, const TlsOptions& options) {
  if (options.as_json) {
    print_json(mapping::write(TlsEnabled{.hosts = hosts, .skipped = options.skip}));
    return kDone;
  }
  for (const auto& host : hosts)
    if (!host.backup.empty())
      std::cout << host.name << ": the earlier files are in " << printable(host.backup) << "\n";
  std::cout << "migrations are encrypted; the certificates expire at "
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
  std::cout << (as_json ? json_text(mapping::write(TlsDisabled{}))
                        : "encryption is off: guests' memory travels in clear when they migrate")
            << "\n";
  return kDone;
}

int tls_setup(const std::string& socket, const TlsOptions& options) {
  const auto domain = call<api::ListTlsHosts>(socket, {}, kAskPatience);
  if (domain.exit_code != kDone) return fail(domain.exit_code, domain.error);
  tls::SetupWishes wishes{{},
                          std::time(nullptr),
                          std::chrono::days{options.days},
                          options.replace,
                          !options.skip.empty()};
  auto unknown = options.skip;
  std::string unreachable;
  for (const auto& host : domain.reply->hosts) {
    const auto name = printable(host.name);
    if (std::erase(unknown, name) > 0) continue;
    if (const auto why = printable(host.unreachable); !why.empty())
      unreachable.append(name).append(": ").append(why).append("\n");
    wishes.hosts.push_back({name, {printable(host.mgmt), printable(host.storage)}});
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
bool plan_renewal(const api::Status& status, TlsOptions& options) {
  using std::chrono::days;
  using std::chrono::milliseconds;
  constexpr days kRenewWithin{45};
  constexpr days kWithoutMissingHostsWithin{7};
  if (!status.migration_tls || !status.migration_tls->by_setup || status.decider != status.self)
    return false;
  auto left = milliseconds::max();
  auto lifetime = milliseconds::zero();
  for (const auto& host : status.migration_tls->hosts) {
    if (!host.expires_ms) continue;
    left = std::min(left, milliseconds{*host.expires_ms - status.now_ms.ms});
    lifetime = std::max(lifetime, milliseconds{*host.expires_ms - host.issued_ms.value_or(0)});
  }
  if (lifetime > lifetime.zero())
    options.days = std::clamp(static_cast<int>((lifetime - tls::kBackdating) / days{1}), 1,
                              kMaxCertificateDays);
  for (const auto& host : status.hosts)
    if (left < kWithoutMissingHostsWithin && !api::is_alive_or_in_maintenance(host.state))
      options.skip.push_back(printable(host.name));
  // As of a host that has missed a renewal.
  const auto unusable = [](const api::Problem& problem) {
    return problem.id == "certificates-unusable";
  };
  return left <= std::min<milliseconds>(kRenewWithin, milliseconds{days{options.days}} / 3) ||
         std::ranges::any_of(status.problems, unusable);
}

}  // namespace

void add_tls_command(CLI::App& migration, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<TlsOptions>();
  auto* setup = migration.add_subcommand(
      "tls-setup",
      "Make or renew every host's certificate, and encrypt all migrations from then on");
  add_json_flag<TlsEnabled, TlsDisabled, TlsNotDue>(*setup, options->as_json);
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
      const auto status = call<api::GetStatus>(socket, {}, kAskPatience);
      if (status.exit_code != kDone) exit_code = fail(status.exit_code, status.error);
      if (status.exit_code != kDone) return;
      if (!plan_renewal(*status.reply, *options)) {
        std::cout << (options->as_json ? json_text(mapping::write(TlsNotDue{}))
                                       : "no renewal is due here")
                  << "\n";
        return;
      }
    }
    exit_code = audited(*setup, [&] { return tls_setup(socket, *options); });
  });
}

}  // namespace wardom::ctl
