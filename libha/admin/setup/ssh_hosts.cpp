#include "libha/admin/setup/ssh_hosts.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "libha/admin/remote/request.hpp"
#include "libha/admin/setup/host/agent.hpp"
#include "libha/admin/setup/host/facts.hpp"
#include "libha/admin/setup/host/services.hpp"

namespace wardom::setup {

SshHosts::SshHosts(const Ring& ring, const remote::Options& options) : transport_(options) {
  for (const auto& node : ring.nodes) {
    const bool is_this_host = std::ranges::any_of(node.links, [&](const auto& link) {
      return !own_address(link.second, ring.prefers_ipv4).empty();
    });
    hosts_.push_back({node.name, node.links.begin()->second, is_this_host});
  }
}

bool SshHosts::has_this_host() const { return std::ranges::any_of(hosts_, &remote::Host::local); }

void SshHosts::connect() { connected_ = transport_.connect(hosts_); }

std::vector<Result<boost::json::value>> SshHosts::call(const std::vector<Call>& calls) {
  std::vector<Result<boost::json::value>> replies(calls.size(), failure(""));
  transport_.for_each(calls.size(), [&](std::size_t at) { replies[at] = call_one(calls[at]); });
  return replies;
}

Result<boost::json::value> SshHosts::call_one(const Call& call) {
  if (!connected_[call.host]) return failure(connected_[call.host].error().message);
  return call_host(transport_, hosts_[call.host], call);
}

Result<boost::json::value> call_host(remote::Transport& transport, const remote::Host& host,
                                     const Call& call) {
  const auto fault = [&](const std::string& what) {
    return failure("host " + host.name + ": " + what);
  };
  const auto message = mapping::write(HostRequest{call.action, call.request});
  const auto answer =
      remote::request_step(transport, host,
                           {{host.local ? own_program() : "wardomctl", kHostCommand},
                            boost::json::serialize(message),
                            call.timeout},
                           "setup");
  if (!answer) return failure(answer.error().message);
  const auto read = mapping::read<HostReply>(answer.value());
  if (!read) return fault("its reply is of another build; install one on all hosts");
  const auto& [version, reply, error] = read.value();
  if (version != WARDOM_VERSION)
    return fault("it has Wardom " + version +
                 "; install this host's release, " WARDOM_VERSION ", there");
  if (error) return fault(*error);
  return boost::outcome_v2::success(reply);
}

}  // namespace wardom::setup
