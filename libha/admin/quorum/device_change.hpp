// `wardomctl quorum` on all hosts of the domain: first all of them look whether their file can be
// changed, then all change it, then corosync reloads. Which rounds there are and what each of them
// promises: docs/internals/decisions/0018.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/control/client/call.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::quorum {

using Row = api::DeviceOfHost;
using Rows = std::vector<Row>;

// Fit for a terminal.
Rows rows_of(const api::DeviceRound& round);
const char* why_unheard(const Row& row);

template <class Which>
std::string names(const Rows& rows, Which which) {
  std::string list;
  for (const auto& row : rows)
    if (which(row)) list += (list.empty() ? "" : ", ") + row.name;
  return list;
}

// The round that changes nothing.
control::Called<api::DeviceRound> look(const std::string& socket);

struct Change {
  std::string socket;
  corosync_conf::Wish wish;          // nullopt: the device is removed
  std::vector<std::string> without;  // hosts that are away, and may stay as they are
  std::chrono::seconds wait;         // for a wardomd that is restarted meanwhile, and for corosync
  // Once all files are written, before corosync reloads.
  std::function<void(const Rows& tried, const Rows& wrote)> on_written;
};

// What stands in the way; `code` kDone: nothing.
struct Obstacle {
  int code{kDone};
  std::string text;
};

Obstacle change_on_all(const Change& change);

}  // namespace wardom::quorum
