#include "libha/features/audit/trail/messages.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <functional>
#include <utility>

namespace wardom::audit {

api::AuditBatch as_sent(const Batch& batch) {
  return {as_sent(batch.head), hex_of(batch.key), batch.lines};
}

std::optional<Batch> batch_from(const api::AuditBatch& sent) {
  auto head = head_from(sent.head);
  if (!head || sent.lines.size() > kMaxBatchLines) return std::nullopt;
  Batch batch{.head = std::move(*head), .lines = sent.lines};
  if (!read_hex(sent.key, batch.key)) return std::nullopt;
  return batch;
}

std::vector<api::AuditHead> newest_heads(std::vector<Head> heads) {
  constexpr std::size_t kMaxHeadsBytes = std::size_t{54} * 1024;
  std::ranges::stable_sort(heads, std::greater{}, &Head::unix_ms);
  std::vector<api::AuditHead> list;
  std::size_t bytes = 0;
  for (const auto& head : heads) {
    auto sent = as_sent(head);
    bytes += boost::json::serialize(mapping::write(sent)).size() + 1;
    if (bytes > kMaxHeadsBytes) break;
    list.push_back(std::move(sent));
  }
  return list;
}

std::vector<Head> heads_from(const boost::json::value& value) {
  std::vector<Head> heads;
  if (!value.is_array()) return heads;
  for (const auto& one : value.get_array())
    if (const auto sent = mapping::read<api::AuditHead>(one))
      if (auto head = head_from(sent.value()); head && heads.size() < kMaxChains)
        heads.push_back(std::move(*head));
  return heads;
}

std::string digest_of(const std::vector<Head>& heads) {
  std::string all;
  for (const auto& head : heads) all.append(head.name.text()).append(head.hash);
  return keyed_hash({}, all);
}

}  // namespace wardom::audit
