// Lists of CPUs or NUMA nodes as libvirt and the kernel write them: "0-3,^2,8".
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace wardom::guestxml {

// Reads up to the first character that does not belong there.
std::set<unsigned> read_cpu_list(std::string_view text);
std::string cpu_list_text(const std::set<unsigned>& numbers);

}  // namespace wardom::guestxml
