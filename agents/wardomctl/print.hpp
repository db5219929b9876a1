// What wardomctl shows to people. Each function turns one result of wardomd into text. Pure.
// For instance: `show_view<api::ListHosts>(socket, as_json, {}, print_hosts)`.
#pragma once

#include <boost/json.hpp>
#include <string>

#include "agents/wardomctl/partial.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// `verbose`: also the lease times, and the numbers of lock, boots and starts.
std::string print_status(Partial<api::Status> status, bool verbose, const Paint& paint);
std::string print_guests(Partial<std::vector<api::ListedGuest>> guests, const Paint& paint);
std::string print_hosts(Partial<std::vector<api::Host>> hosts, const Paint& paint);
// Any result that has no form of its own: "key: value" lines, lists one item per line.
std::string print_plain(const boost::json::value& value, const Paint& paint);

}  // namespace wardom::ctl
