// What `config push` prints. Hosts of which the same is to be said share a line. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "libha/admin/push/rollout.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::push {

// Why the push cannot begin: unreachable hosts, faults and refusals. Each names its hosts.
std::vector<std::string> obstacles_of(const std::vector<PushedHost>& hosts);
std::vector<std::string> notes_of(const std::vector<PushedHost>& hosts);

std::string differences_text(const std::vector<PushedHost>& hosts, const std::string& file,
                             const Paint& paint);
std::string plan_text(const std::vector<PushedHost>& hosts, const Paint& paint);
// Which hosts are in which state.
std::string states_text(const std::vector<PushedHost>& hosts);

// The keys `differences`, `hosts` and `notes`.
boost::json::object hosts_json(const std::vector<PushedHost>& hosts, const Config& config);

}  // namespace wardom::push
