// The first two bytes are the kind. What is understood reads the same when it is said again.
#include "libha/core/base/check.hpp"
#include "libha/wire/ring_messages.hpp"
#include "targets.hpp"

using namespace wardom;
using namespace wardom::wire;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const Key key{{}};
  if (size < 2 || size > kMaxSealedBytes - kEnvelopeOverhead) return 0;
  const MessageKind kind{static_cast<std::uint16_t>(data[0] | data[1] << 8)};
  const auto message =
      decode_ring_message(key, seal(key, spoken_levels().newest, kind, View{data + 2, size - 2}));
  if (!message) return 0;
  const auto again = decode_ring_message(key, encode_ring_message(key, message.value()));
  WARDOM_CHECK(again && again.value().index() == message.value().index());
  return 0;
}
