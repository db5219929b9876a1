// Where a reader of the whole site gets cells from. All calls block.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/wire/keeper_protocol.hpp"

namespace wardom::site {

class CellSource {
 public:
  virtual ~CellSource() = default;
  [[nodiscard]] virtual const Geometry& geometry() const = 0;
  // In the order asked.
  virtual Result<std::vector<wire::CellView>> read(std::span<const Cell> cells) = 0;
};

// Every wait of the source ends soon after `stop` is set.
using OpenSource =
    std::function<Result<std::unique_ptr<CellSource>>(const std::atomic<bool>& stop)>;

}  // namespace wardom::site
