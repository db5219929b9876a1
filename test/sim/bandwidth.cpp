#include "test/sim/bandwidth.hpp"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include "libha/adapters/volume/disk/cell_reader.hpp"
#include "libha/wire/block.hpp"

namespace wardom::sim {
namespace {

constexpr Duration kRoundTrip = us(200);

struct Transfer {
  std::deque<std::uint64_t> requests;  // their bytes
  std::function<void()> done;
};

Duration serve(Domain& domain, std::uint64_t bytes) {
  const auto now = domain.clock.now();
  domain.storage_free =
      std::max(domain.storage_free, now) +
      std::chrono::nanoseconds(bytes * 1'000'000'000 / domain.options.volume_bytes);
  return domain.storage_free - now;
}

std::uint64_t extent_bytes(std::size_t payload_bytes) {
  return wire::blocks_needed(payload_bytes) * wire::kBlockBytes;
}

// As disk::read_cells makes them.
std::deque<std::uint64_t> requests_of(Store& store, const std::vector<Cell>& cells) {
  constexpr std::uint64_t kPairBytes = 2 * wire::kBlockBytes;
  std::deque<std::uint64_t> requests;
  std::vector<wire::Offset> singles;  // a read has slots or ballots, never both
  for (const Cell& cell : cells) {
    if (cell.region != Region::decision && cell.region != Region::table) {
      singles.push_back(cell.index * kPairBytes);
      continue;
    }
    requests.insert(requests.end(), 2, wire::kBlockBytes);
    const auto* newest = store.cell(cell).newest();
    const auto whole = newest == nullptr ? 0 : extent_bytes(newest->payload.size());
    if (whole > wire::kBlockBytes) requests.push_back(whole);
  }
  std::ranges::sort(singles);
  std::size_t from = 0;
  for (const std::size_t size : disk::batch_sizes(singles)) {
    requests.push_back(singles[from + size - 1] + kPairBytes - singles[from]);
    from += size;
  }
  return requests;
}

void issue_next(Domain& domain, Host& host, const std::shared_ptr<Transfer>& transfer) {
  if (transfer->requests.empty()) return transfer->done();
  const auto bytes = transfer->requests.front();
  transfer->requests.pop_front();
  domain.volume.read_bytes += bytes;
  domain.on_host(host, serve(domain, bytes) + kRoundTrip,
                 [&domain, &host, transfer] { issue_next(domain, host, transfer); });
}

}  // namespace

Duration transfer_write(Domain& domain, std::size_t payload_bytes) {
  return domain.options.volume_bytes == 0 ? Duration{} : serve(domain, extent_bytes(payload_bytes));
}

void transfer_read(Domain& domain, Host& host, const std::vector<Cell>& cells,
                   std::function<void()> done) {
  Transfer transfer{requests_of(domain.store_of(host), cells), std::move(done)};
  issue_next(domain, host, std::make_shared<Transfer>(std::move(transfer)));
}

}  // namespace wardom::sim
