// Where the guests of some hosts would go if those died now.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/guest_search.hpp"

namespace wardom::api {

struct WhatIfRequest {
  std::vector<std::string> fail{};
};
BOOST_DESCRIBE_STRUCT(WhatIfRequest, (), (fail))
inline void json_keys(mapping::Keys<WhatIfRequest>& keys) { keys.may_lack(); }

struct Rejection {
  std::string host{};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(Rejection, (), (host, why))

struct Placement {
  std::string name{};
  std::string from{};
  std::optional<std::string> to{};  // none: it fits nowhere
  std::string why{};
  std::vector<Rejection> rejected{};
  std::uint64_t more_rejected{0};  // left out of a very large reply
  std::string do_{};               // what would give it a place, if it has none
};
BOOST_DESCRIBE_STRUCT(Placement, (), (name, from, to, why, rejected, more_rejected, do_))
inline void json_keys(mapping::Keys<Placement>& keys) {
  keys.omit_default(&Placement::more_rejected, &Placement::do_);
}

struct WhatIf {
  std::vector<std::string> failed{};
  bool armed{true};
  std::vector<Placement> guests{};
  std::vector<std::string> placed_by_pacemaker{};
  // These would stay down. wardomctl adds them; none: they are not known.
  std::optional<std::vector<GuestOnHost>> unprotected{};
};
BOOST_DESCRIBE_STRUCT(WhatIf, (), (failed, armed, guests, placed_by_pacemaker, unprotected))
inline void json_keys(mapping::Keys<WhatIf>& keys) {
  keys.may_lack(&WhatIf::armed).omit_default(&WhatIf::unprotected);
}
struct AskWhatIf : Command<WhatIfRequest, WhatIf> {
  static constexpr std::string_view kName = "whatif";
};

using WhatIfCommands = std::tuple<AskWhatIf>;

}  // namespace wardom::api
