// What the history reads: a frame of samples, a line of wardomd's files, a request, and an answer.
#include <boost/json.hpp>
#include <string_view>

#include "libha/base/input/text.hpp"
#include "libha/core/base/check.hpp"
#include "libha/features/health/query/merge.hpp"
#include "libha/features/health/store/event_table.hpp"
#include "libha/features/health/store/frame.hpp"
#include "libha/features/health/store/stored_text.hpp"
#include "targets.hpp"

using namespace wardom::health_query;
using namespace wardom::health_store;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto frame = decode_frame(bytes))
    WARDOM_CHECK(decode_frame(encode_frame(*frame)) == frame);
  const auto name = stored_name(bytes);
  WARDOM_CHECK(name.size() <= kMaxStoredNameBytes && wardom::input::is_utf8(name));
  const auto event = line_event(bytes, {1});
  WARDOM_CHECK(event.body == bytes && event.at_ms >= 0);
  const auto record = record_of(bytes);
  WARDOM_CHECK(event_text(event.kind, record).size() <= kMaxStoredTextBytes);
  if (!record.is_object()) return 0;
  if (const auto query = query_from(record.get_object()))
    WARDOM_CHECK(query_from(wardom::mapping::write_object(query.value())).has_value());
  const auto answer = wardom::mapping::read<wardom::api::History>(record);
  if (!answer) return 0;
  for (const auto show : {Show::series, Show::points, Show::events})
    WARDOM_CHECK(merge(show, {answer.value(), answer.value()}).known == answer.value().known);
  return 0;
}
