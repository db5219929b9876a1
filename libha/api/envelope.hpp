// The keys that any request has beside those of its command.
#pragma once

#include <boost/json/object.hpp>
#include <string>

namespace wardom::api {

// What is empty is not written.
struct Envelope {
  std::string do_{};        // the command
  std::string by{};         // who asks, for the record
  std::string from_host{};  // of a relayed request: the host on which it was given
  boost::json::value caller{};  // see control::caller_of()
};

// What is missing or of another type is empty.
Envelope envelope_of(const boost::json::object& line);
// `line` with those keys of `envelope` that are not empty.
boost::json::object with_envelope(boost::json::object line, const Envelope& envelope);

}  // namespace wardom::api
