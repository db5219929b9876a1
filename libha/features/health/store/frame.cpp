#include "libha/features/health/store/frame.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

namespace wardom::health_store {
namespace {

constexpr unsigned kMaxVarintBits = 42;

void put_varint(std::string& out, std::int64_t value) {
  for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
  out += static_cast<char>(value);
}

void put_float(std::string& out, double value) {
  const auto bits = std::bit_cast<std::uint32_t>(static_cast<float>(value));
  for (unsigned shift = 0; shift < 32; shift += 8) out += static_cast<char>(bits >> shift);
}

bool take_varint(std::string_view& in, std::int64_t& value) {
  value = 0;
  for (unsigned shift = 0; shift < kMaxVarintBits && !in.empty(); shift += 7) {
    const std::int64_t byte = static_cast<unsigned char>(in.front());
    in.remove_prefix(1);
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return true;
  }
  return false;
}

bool take_float(std::string_view& in, double& value) {
  if (in.size() < 4) return false;
  std::uint32_t bits = 0;
  for (unsigned at = 0; at < 4; ++at)
    bits |= std::uint32_t{static_cast<unsigned char>(in[at])} << (8 * at);
  in.remove_prefix(4);
  value = std::bit_cast<float>(bits);
  return std::isfinite(value);
}

}  // namespace

void add_to_frame(Frame& frame, const FrameEntry& entry) {
  if (frame.empty() || frame.back().series < entry.series) return frame.push_back(entry);
  const auto place = std::ranges::lower_bound(frame, entry.series, {}, &FrameEntry::series);
  if (place->series == entry.series)
    place->summary.add(entry.summary);
  else
    frame.insert(place, entry);
}

bool is_storable(double value) { return std::abs(value) <= std::numeric_limits<float>::max(); }

// Of each entry: the ids passed over; twice the count, plus 1 if min and max follow; the mean.
std::string encode_frame(const Frame& frame) {
  std::string out;
  std::int64_t next = 0;
  for (const auto& [series, summary] : frame) {
    const bool spread = summary.min != summary.max;
    put_varint(out, series - next);
    put_varint(out, 2 * summary.count + (spread ? 1 : 0));
    put_float(out, summary.mean);
    if (spread) {
      put_float(out, summary.min);
      put_float(out, summary.max);
    }
    next = series + 1;
  }
  return out;
}

std::optional<Frame> decode_frame(std::string_view bytes) {
  Frame frame;
  frame.reserve(bytes.size() / 6);
  for (std::int64_t next = 0; !bytes.empty();) {
    std::int64_t passed = 0;
    std::int64_t counted = 0;
    Summary summary;
    if (!take_varint(bytes, passed) || !take_varint(bytes, counted) || counted < 2 ||
        !take_float(bytes, summary.mean))
      return std::nullopt;
    summary.count = counted / 2;
    summary.min = summary.max = summary.mean;
    if (counted % 2 == 1 && !(take_float(bytes, summary.min) && take_float(bytes, summary.max) &&
                              summary.min <= summary.mean && summary.mean <= summary.max))
      return std::nullopt;
    frame.push_back({next + passed, summary});
    next += passed + 1;
    if (next >> kMaxVarintBits != 0) return std::nullopt;
  }
  return frame;
}

}  // namespace wardom::health_store
