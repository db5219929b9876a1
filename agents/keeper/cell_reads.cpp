#include "agents/keeper/cell_reads.hpp"

#include <algorithm>
#include <utility>

#include "libha/adapters/volume/disk/cell_reader.hpp"

namespace wardom::keeper {

std::size_t cells_per_answer(std::span<const Cell> cells, const wire::Layout& layout) {
  std::size_t count = 0;
  while (count < cells.size() && layout.blocks(cells[count].region) == 1) ++count;
  return std::max<std::size_t>(count, 1);
}

void CellReads::start(std::optional<Session> session, wire::ReadRequest request,
                      const disk::VolumeFile& volume, Instant deadline) {
  if (request.cells.empty() || open_.size() >= kMaxReads)
    return refuse(session, request.ticket, request.cells, "too many reads at a time");
  const auto number = ++last_number_;
  auto known = guard_.marks(request.cells);
  auto work = [this, number, io = volume.io(), cells = request.cells,
               uuid = volume.geometry().volume_uuid, layout = volume.layout()] {
    std::span<const Cell> left(cells);
    while (!left.empty()) {
      const auto step = cells_per_answer(left, layout);
      auto views = disk::read_cells(*io, uuid, layout, left.first(step));
      completions_.post(
          [this, number, views = std::move(views)]() mutable { take(number, std::move(views)); });
      left = left.subspan(step);
    }
  };
  if (!lane_.submit(std::move(work)))
    return refuse(session, request.ticket, request.cells, "all I/O threads are stuck or busy");
  open_.push_back({session, std::move(request), std::move(known), 0, deadline, number});
}

void CellReads::refuse(std::optional<Session> session, Ticket ticket, std::span<const Cell> cells,
                       const std::string& why) {
  if (!session) return;
  std::vector<wire::CellView> views(cells.size());
  for (std::size_t i = 0; i < cells.size(); ++i) {
    views[i].cell = cells[i];
    views[i].error = wire::to_text(cells[i]) + ": " + why;
  }
  server_.send(*session, wire::ReadAnswer{ticket, true, std::move(views)});
}

void CellReads::take(std::uint64_t number, std::vector<wire::CellView> cells) {
  const auto read = std::find_if(open_.begin(), open_.end(),
                                 [&](const Read& one) { return one.number == number; });
  if (read == open_.end()) return;  // was given up
  for (auto& view : cells) guard_.screen(view, read->known.at(read->answered++), disk::raw_now());
  const bool last = read->answered == read->request.cells.size();
  if (const auto session = read->session)
    server_.send(*session, wire::ReadAnswer{read->request.ticket, last, std::move(cells)});
  if (last) open_.erase(read);
}

void CellReads::expire(Instant now) {
  std::erase_if(open_, [&](const Read& read) {
    if (now < read.deadline) return false;
    refuse(read.session, read.request.ticket, std::span(read.request.cells).subspan(read.answered),
           "the read does not end");
    return true;
  });
}

std::optional<Instant> CellReads::next_deadline() const {
  std::optional<Instant> next;
  for (const auto& read : open_) next = std::min(next.value_or(read.deadline), read.deadline);
  return next;
}

}  // namespace wardom::keeper
