#include "libha/api/envelope.hpp"

#include <utility>

namespace wardom::api {

Envelope envelope_of(const boost::json::object& line) {
  return mapping::read<Envelope>(line).value();
}

boost::json::object with_envelope(boost::json::object line, const Envelope& envelope) {
  return mapping::overlaid(std::move(line), envelope);
}

boost::json::object without_claims(boost::json::object line) {
  line.erase(mapping::key_of(&Envelope::caller));
  line.erase(mapping::key_of(&Envelope::from_host));
  return line;
}

}  // namespace wardom::api
