// wardom-keeper's second socket, through which wardomd reads cells of all domains for people.
//
// Its frames are those of keeper_protocol.hpp, in kSurveyVersion. The keeper begins with Refused,
// or with a ReadAnswer that holds the superblock. Then it answers each ReadRequest.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace wardom::wire {

inline std::string survey_socket_path(const std::string& keeper_socket) {
  return keeper_socket + ".survey";
}
// Nothing is negotiated: keeper and daemon of two releases both speak this one.
inline constexpr std::uint16_t kSurveyVersion = 6;
// Served at a time; each has one read of the volume under way at most.
inline constexpr unsigned kSurveyConnections = 3;
// Either side closes a connection on which the other is silent for so long.
inline constexpr std::chrono::seconds kSurveyTimeout{5};

}  // namespace wardom::wire
