// The hosts of a ring, through ssh; this one without it.
#pragma once

#include <vector>

#include "libha/admin/remote/transport.hpp"
#include "libha/admin/setup/cluster.hpp"
#include "libha/admin/setup/hosts.hpp"

namespace wardom::setup {

// One call, whatever its `host` says.
Result<boost::json::value> call_host(remote::Transport& transport, const remote::Host& host,
                                     const Call& call);

class SshHosts final : public Hosts {
 public:
  SshHosts(const Ring& ring, const remote::Options& options);

  [[nodiscard]] bool has_this_host() const;
  // Lets ssh ask its questions. A host that is not reached fails each later call at once.
  void connect();

  [[nodiscard]] std::size_t count() const override { return hosts_.size(); }
  std::vector<Result<boost::json::value>> call(const std::vector<Call>& calls) override;

 private:
  Result<boost::json::value> call_one(const Call& call);

  remote::Transport transport_;
  std::vector<remote::Host> hosts_;
  std::vector<Result<void>> connected_;
};

}  // namespace wardom::setup
