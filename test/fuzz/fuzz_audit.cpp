// The audit trail's lines and head records, what hosts send each other of it, and a query.
#include <boost/json.hpp>
#include <string_view>

#include "libha/core/base/check.hpp"
#include "libha/features/audit/trail/messages.hpp"
#include "libha/features/audit/trail/query.hpp"
#include "targets.hpp"

using namespace wardom::audit;
namespace api = wardom::api;
namespace mapping = wardom::mapping;

namespace {

std::optional<Batch> batch_in(const boost::json::value& value) {
  const auto sent = mapping::read<api::AuditBatch>(value);
  return sent ? batch_from(sent.value()) : std::nullopt;
}

void try_line(std::string_view text) {
  const ChainName name{"n1", "0123456789abcdef"};
  if (const auto head = read_head({}, text)) WARDOM_CHECK(head->first_seq > 0);
  const auto line = read_line({}, name, text);
  if (!line) return;
  auto entry = cleaned(line->entry);
  entry.host = name.host;
  entry.chain = name.id;
  const auto again = read_line({}, name, seal_line({}, entry, "").text);
  WARDOM_CHECK(again && again->authentic && again->entry == entry);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  try_line(text);
  boost::system::error_code error;
  const auto value = boost::json::parse(text, error);
  if (const auto batch = batch_in(value)) {
    WARDOM_CHECK(batch->head.name.text().find('/') == std::string::npos);
    WARDOM_CHECK(batch_in(mapping::write(as_sent(*batch))) == batch);
    for (const auto& line : batch->lines) try_line(line);
  }
  for (const auto& head : heads_from(value))
    WARDOM_CHECK(read_head({}, seal_head({}, head)) == head);
  if (const auto request = mapping::read<api::AuditRequest>(value))
    if (const auto query = query_from(request.value()))
      WARDOM_CHECK(query.value().limit >= 1 && query.value().limit <= kMaxLimit);
  return 0;
}
