#include "libha/features/migration/tls/setup_run.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace wardom::tls {
namespace {

using api::TlsStep;
using Replies = std::vector<api::TlsStepReply>;  // in the order of the hosts

constexpr const char* kUnchanged = "nothing was changed; correct that and run the command again";
constexpr const char* kInterrupted =
    "the setup is not complete, and migrations work as they did before; correct that and run the "
    "command again";

// Ends at the first host that fails; `consequence` then follows its error.
Result<Replies> on_each(const SetupLink& link, const std::vector<HostNames>& hosts,
                        const std::function<api::TlsStepRequest(std::size_t)>& request,
                        const char* consequence) {
  Replies replies;
  for (const auto& host : hosts) {
    auto reply = link.ask(host.name, request(replies.size()));
    if (!reply) return failure(host.name + ": " + reply.error().message + "\n" + consequence);
    replies.push_back(std::move(reply).value());
  }
  return replies;
}

auto same_for_all(api::TlsStepRequest request) {
  return [request = std::move(request)](std::size_t /*host*/) { return request; };
}

wire::TlsEpoch highest_epoch(const Replies& replies) {
  wire::TlsEpoch highest = 0;
  for (const auto& reply : replies) highest = std::max(highest, reply.epoch);
  return highest;
}

Result<void> switch_all(const SetupLink& link, const std::vector<HostNames>& hosts,
                        wire::TlsEpoch present, bool required) {
  const auto epoch = wire::requires_tls(present) == required ? present : present + 1;
  const auto replies =
      on_each(link, hosts, same_for_all({.step = TlsStep::switch_, .epoch = epoch}),
              "if one host has switched, all others follow it by themselves; see `wardomctl "
              "status`, or run the command again");
  if (!replies) return replies.error();
  if (wire::requires_tls(highest_epoch(replies.value())) != required)
    return failure(std::string("somebody has switched encryption ") + (required ? "off" : "on") +
                   " at the same time; see `wardomctl status`");
  return success();
}

// Names every host that stands in the way.
Result<void> check_hosts(const SetupLink& link, const SetupWishes& wishes) {
  std::string errors;
  Replies replies;
  for (const auto& host : wishes.hosts) {
    if (auto reply = link.ask(host.name, {.step = TlsStep::look, .replace = wishes.replace}))
      replies.push_back(std::move(reply).value());
    else
      errors += host.name + ": " + reply.error().message + "\n";
  }
  if (!errors.empty()) return failure(errors + kUnchanged);
  if (wishes.partial && !wire::requires_tls(highest_epoch(replies)))
    return failure(
        "--skip is only for a renewal: to switch encryption on, every host of the domain must take "
        "part; start the missing hosts, or remove them from wardom.toml");
  return success();
}

std::vector<wire::AuthorityId> issuers_in_use(const Replies& begun) {
  std::vector<wire::AuthorityId> all;
  for (const auto& reply : begun)
    for (const auto& id : reply.issuers)
      if (!std::ranges::contains(all, id)) all.push_back(id);
  return all;
}

}  // namespace

Result<std::vector<HostSetUp>> set_up(const SetupLink& link, const SetupWishes& wishes) {
  const auto& hosts = wishes.hosts;
  link.progress("1/6 checking the hosts");
  if (auto checked = check_hosts(link, wishes); !checked) return checked.error();
  const auto made = Authority::create(wishes.now, wishes.lifetime);
  if (!made) return made.error();
  const auto& authority = made.value();
  const auto run = std::to_string(read_certificates(authority.certificate()).at(0).id);

  link.progress("2/6 making a key on each host, and signing it by a new CA");
  const auto begun = on_each(
      link, hosts, same_for_all({.step = TlsStep::begin, .run = run, .replace = wishes.replace}),
      kUnchanged);
  if (!begun) return begun.error();
  std::vector<std::string> certificates;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    auto issued = authority.issue(begun.value()[i].request, hosts[i]);
    if (!issued) return issued.error();
    certificates.push_back(std::move(issued).value());
  }

  link.progress("3/6 adding the CA to those that the hosts trust");
  const auto trusted = on_each(link, hosts,
                               same_for_all({.step = TlsStep::trust,
                                             .run = run,
                                             .authority = authority.certificate(),
                                             .keep = issuers_in_use(begun.value())}),
                               kInterrupted);
  if (!trusted) return trusted.error();

  link.progress("4/6 installing the certificates");
  const auto install = [&](std::size_t i) {
    return api::TlsStepRequest{
        .step = TlsStep::install, .run = run, .certificate = certificates[i]};
  };
  if (auto installed = on_each(link, hosts, install, kInterrupted); !installed)
    return installed.error();

  link.progress("5/6 removing older CAs, and verifying the files");
  const auto finished =
      on_each(link, hosts, same_for_all({.step = TlsStep::finish, .run = run}), kInterrupted);
  if (!finished) return finished.error();

  link.progress("6/6 requiring encryption");
  if (auto switched = switch_all(link, hosts, highest_epoch(begun.value()), true); !switched)
    return switched.error();
  std::vector<HostSetUp> result;
  result.reserve(hosts.size());
  for (std::size_t i = 0; i < hosts.size(); ++i)
    result.push_back({hosts[i].name, begun.value()[i].directory, trusted.value()[i].backup,
                      finished.value()[i].not_after});
  return result;
}

Result<void> disable(const SetupLink& link, const std::vector<HostNames>& hosts) {
  // No epoch is lower than 0, so this only asks.
  const auto present =
      on_each(link, hosts, same_for_all({.step = TlsStep::switch_, .epoch = 0}), kUnchanged);
  if (!present) return present.error();
  for (std::size_t i = 0; i < hosts.size(); ++i)
    if (present.value()[i].configured)
      return failure("wardom.toml of " + hosts[i].name +
                     " has `tls = true` in [migration]; remove that on every host and restart "
                     "wardomd there, then run the command again");
  return switch_all(link, hosts, highest_epoch(present.value()), false);
}

}  // namespace wardom::tls
