#include "libha/features/audit/trail/messages.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <functional>
#include <utility>

#include "libha/base/json/lookup.hpp"

namespace wardom::audit {

boost::json::object to_json(const Batch& batch) {
  return {{"head", to_json(batch.head)},
          {"key", hex_of(batch.key)},
          {"lines", boost::json::array(batch.lines.begin(), batch.lines.end())}};
}

std::optional<Batch> batch_from(const boost::json::value& value) {
  auto head = head_from(json_lookup::value_at(value, "/head"));
  const auto& lines = json_lookup::list_at(value, "/lines");
  if (!head || lines.size() > kMaxBatchLines) return std::nullopt;
  Batch batch{std::move(*head)};
  if (!read_hex(json_lookup::text_at(value, "/key"), batch.key)) return std::nullopt;
  for (const auto& line : lines) {
    if (!line.is_string() || line.get_string().size() > kMaxLineBytes) return std::nullopt;
    batch.lines.emplace_back(line.get_string());
  }
  return batch;
}

boost::json::array heads_json(std::vector<Head> heads) {
  constexpr std::size_t kMaxHeadsBytes = std::size_t{54} * 1024;
  std::ranges::stable_sort(heads, std::greater{}, &Head::unix_ms);
  boost::json::array list;
  std::size_t bytes = 0;
  for (const auto& head : heads) {
    auto object = to_json(head);
    bytes += boost::json::serialize(object).size() + 1;
    if (bytes > kMaxHeadsBytes) break;
    list.push_back(std::move(object));
  }
  return list;
}

std::vector<Head> heads_from(const boost::json::value& value) {
  std::vector<Head> heads;
  for (const auto& one : json_lookup::list_at(value, ""))
    if (auto head = head_from(one); head && heads.size() < kMaxChains)
      heads.push_back(std::move(*head));
  return heads;
}

std::string digest_of(const std::vector<Head>& heads) {
  std::string all;
  for (const auto& head : heads) all.append(head.name.text()).append(head.hash);
  return keyed_hash({}, all);
}

}  // namespace wardom::audit
