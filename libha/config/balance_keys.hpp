// The [balance] table of wardom.toml.
#pragma once

#include "libha/config/section.hpp"

namespace wardom {

core::BalancePolicy read_balance_keys(toml_text::Section& section);

}  // namespace wardom
