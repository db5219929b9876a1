// What the handlers of requests share: reading a request's fields, and the usual replies.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/control/control_server.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

using SightSource = std::function<Sight()>;
using StatusSource = std::function<StatusContext()>;

// Of each kind of request that waits for something.
inline constexpr std::size_t kMaxPending = 256;

// nullopt: not a number of milliseconds up to `most`; `otherwise` where there is none.
std::optional<Duration> time_of(const boost::json::object& request, const char* key, Duration most,
                                Duration otherwise);
std::vector<std::string> waives_of(const boost::json::object& request);
// "root on n1": who has given the command, and where.
std::string asker(const Sight& sight, const boost::json::object& request);
// nullptr: there is none in this domain.
const HostConfig* member_called(const Sight& sight, const std::string& name);
bool has_read_all(const core::Member& member);

boost::json::value not_yet();
boost::json::value too_many();
boost::json::value no_host(const std::string& name);
// Adds a field to a success.
control::Answer with_field(control::Answer answer, const char* key, boost::json::value value);

}  // namespace wardom::daemon
