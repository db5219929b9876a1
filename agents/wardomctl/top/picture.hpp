// What `wardomctl top` shows of wardomd's view `domain`, as lines of coloured text. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "agents/wardomctl/partial.hpp"
#include "libha/api/domain_views.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl::top {

enum class Page : std::uint8_t { all, hosts, guests, problems };

struct Choice {
  Page page{Page::all};
  bool by_load{false};  // else: what is in trouble first, then in wardomd's order
  std::string filter;   // only rows that hold this text, in any case
};

struct Picture {
  std::vector<TextLine> head;  // stays in place
  std::vector<TextLine> body;  // scrolls
};

// `now_ms`: when wardomd last confirmed `domain`. Problems are wrapped at `columns`.
Picture draw(Partial<api::LiveDomain> domain, std::int64_t now_ms, const Choice& choice,
             std::size_t columns);
// In place of the domain while wardomd gives no answer.
Picture draw_failure(const std::string& error, std::int64_t last_answer_ms, std::size_t columns);

}  // namespace wardom::ctl::top
