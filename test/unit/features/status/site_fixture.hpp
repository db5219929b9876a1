// A site of ghost domains of four hosts each, on a state volume in memory.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "libha/features/domains/site/cell_source.hpp"
#include "libha/wire/layout.hpp"
#include "test/bench/ghost_site.hpp"

namespace wardom::site {

struct GhostVolume final : CellSource {
  GhostVolume(unsigned domains, std::size_t guests)
      : config(ghosts::numbered_hosts(domains, 4)),
        shape(geometry_for(domains)),
        ghosts(config, shape, DomainId{1}, guests, [this](const auto& head, const auto& payload) {
          cells[head.cell] = {head.cell,
                              wire::ExtentState::valid,
                              false,
                              head.writer,
                              head.incarnation,
                              head.sequence,
                              payload,
                              {},
                              head.level,
                              head.speaks,
                              head.domain};
        }) {}

  static Geometry geometry_for(unsigned domains) {
    Geometry geometry;
    geometry.hosts = 4 * domains;
    geometry.domains = domains;
    geometry.decision_blocks = wire::kDefaultDecisionBlocks;
    geometry.table_blocks = wire::kDefaultTableBlocks;
    geometry.t_f_ms = 8000;
    geometry.w_ms = 5000;
    return geometry;
  }

  const Geometry& geometry() const override { return shape; }
  Result<std::vector<wire::CellView>> read(std::span<const Cell> wanted) override {
    std::vector<wire::CellView> views;
    for (const auto& cell : wanted) {
      ++reads[cell.region];
      auto& view = views.emplace_back();
      view.cell = cell;
      view.state = wire::ExtentState::empty;
      if (cells.contains(cell)) view = cells.at(cell);
      if (!fails) continue;
      view.state = wire::ExtentState::unreadable;
      view.error = "Input/output error";
    }
    return views;
  }

  Config config;
  Geometry shape;
  std::map<Cell, wire::CellView> cells;
  ghosts::GhostSite ghosts;
  std::map<Region, std::size_t> reads;
  bool fails{false};
};

}  // namespace wardom::site
