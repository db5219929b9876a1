#include "libha/api/envelope.hpp"

#include <utility>

namespace wardom::api {

Envelope envelope_of(const boost::json::object& line) {
  // The rest of the request may be large, and is not copied.
  static const auto kFields = mapping::Keys<Envelope>().take();
  boost::json::object keys;
  for (const auto& field : kFields)
    if (const auto* value = line.if_contains(field.key)) keys[field.key] = *value;
  return mapping::read<Envelope>(std::move(keys)).value();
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
