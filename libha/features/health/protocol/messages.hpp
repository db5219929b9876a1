// What wardom-health and wardomd say to each other. wardom-health sends the request "health-report"
// to the control socket after each round; the answer's result is a Guidance. wardomd never waits
// for wardom-health.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>

#include "libha/api/health.hpp"

namespace wardom::health {

inline constexpr std::size_t kMaxSources = 32;
inline constexpr std::size_t kMaxTroubles = 16;
inline constexpr std::size_t kMaxActions = 16;
inline constexpr std::size_t kMaxGuestLoads = 1024;

const char* to_text(SourceState::Is is);

// Within the limits, of which what stands first is kept, and with plain texts. An absurd figure
// becomes unknown, so that it costs no whole report. Both sender and receiver apply them.
core::Finding bounded(core::Finding finding);
Report bounded(Report report);
Guidance bounded(Guidance guidance);

// The whole request, bounded.
boost::json::object report_request(const Report& report);
// Error: names the key that is wrong.
Result<Guidance> guidance_from(const boost::json::value& result);

}  // namespace wardom::health
