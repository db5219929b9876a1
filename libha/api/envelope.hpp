// The keys that any request has beside those of its command.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "libha/base/json/mapping.hpp"

namespace wardom::api {

// What is empty is not written.
struct Envelope {
  std::string do_{};             // the command
  std::string by{};              // who asks, for the record
  std::string from_host{};       // of a relayed request: the host on which it was given
  boost::json::value caller{};   // see control::caller_of()
  std::string typed{};           // the words that a user has given wardomctl
  boost::json::value version{};  // of the protocol
};
BOOST_DESCRIBE_STRUCT(Envelope, (), (do_, by, from_host, caller, typed, version))
inline void json_keys(mapping::Keys<Envelope>& keys) {
  keys.omit_default().tolerate_wrong_values();
}

// What is missing or of another type is empty.
Envelope envelope_of(const boost::json::object& line);
// `line` with those keys of `envelope` that are not empty.
boost::json::object with_envelope(boost::json::object line, const Envelope& envelope);
// Without what only wardomd may say: `caller` and `from_host`.
boost::json::object without_claims(boost::json::object line);

}  // namespace wardom::api
