// What an operator has said of a guest or a host, as it stands in host tables, in decisions and in
// requests that go over the ring.
#pragma once

#include <string>
#include <vector>

#include "libha/core/model/records.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

inline constexpr std::int32_t kMaxPriority = 1000;
// Bytes of one at least.
inline constexpr std::size_t kWishesLeast = 4 + 1 + kFailures + 4 * 2 + 2 + 1 + 2 + 1;

void write(Writer& out, const GuestWishes& wishes, Level level);
GuestWishes read_wishes(Reader& in, Level level);
// Which limit they exceed, as the rest of a sentence; empty: none.
std::string fault_of(const GuestWishes& wishes);

void write(Writer& out, const Maintenance& maintenance);
Maintenance read_maintenance(Reader& in);

// Lists of short words, of which needs and offers are made too.
void write_words(Writer& out, const std::vector<std::string>& words);
std::vector<std::string> read_words(Reader& in, std::size_t most, std::size_t most_bytes);
bool within(const std::vector<std::string>& words, std::size_t most, std::size_t most_bytes);

}  // namespace wardom::wire
