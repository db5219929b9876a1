#include "libha/api/envelope.hpp"

#include <utility>

#include "libha/base/json/mapping.hpp"

namespace wardom::api {

BOOST_DESCRIBE_STRUCT(Envelope, (), (do_, by, from_host, caller))
void json_keys(mapping::Keys<Envelope>& keys) { keys.omit_default().tolerate_wrong_values(); }

Envelope envelope_of(const boost::json::object& line) {
  return mapping::read<Envelope>(line).value();
}

boost::json::object with_envelope(boost::json::object line, const Envelope& envelope) {
  return mapping::overlaid(std::move(line), envelope);
}

}  // namespace wardom::api
