// `wardomctl volume repair`: shows what libha/admin/volume would write, and has that confirmed.
#include <iostream>

#include "agents/wardomctl/volume_common.hpp"
#include "libha/base/text/table.hpp"
#include "libha/admin/volume/cell_repair.hpp"

namespace wardom::ctl {
namespace {

// What the local wardomd hears of the host: life on either link or on disk.
Result<std::string> heard_state(const VolumeOptions& options, HostId host) {
  const auto hosts = hosts_by_daemon(options, kAskPatience);
  if (!hosts) return hosts.error();
  const auto found = std::ranges::find(hosts.value(), host, &api::Host::id);
  return found == hosts.value().end() ? std::string() : api::word_of(found->state);
}

bool typed(const std::string& words) {
  std::cerr << "type \"" << words << "\" to go on: " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  return line == words;
}

void print_repair(const volume_admin::CellRepair& repair) {
  const auto& extents = repair.extents();
  std::cerr << repair.name() << ":\n";
  for (std::size_t i = 0; i < extents.size(); ++i)
    std::cerr << "  extent " << i << " at offset " << extents[i].offset << ": "
              << (extents[i].fault.empty() ? wire::to_text(extents[i].extent.state)
                                           : printable(extents[i].fault))
              << "\n";
  std::cerr << repair.justification() << "\nwill be written: " << repair.plan().description << "\n";
}

}  // namespace

int volume_repair(const VolumeOptions& options) {
  const auto region = *wire::region_named(options.region);
  if (region == Region::superblock)
    if (const auto code = settle_contradiction(options)) return *code;
  const auto opened = open_volume(options, disk::Access::read_write);
  if (!opened) return fail(kFailed, opened.error().message);
  const auto& volume = *opened.value().volume;
  const volume_admin::RepairRequest request{
      .path = options.path,
      .region = region,
      .cell = named_cell(options, region, volume.geometry()),
      .owner = HostId{options.host},
      .config_path = options.config,
      .observed_state = [&](HostId host) { return heard_state(options, host); }};
  const auto prepared = volume_admin::CellRepair::prepare(volume, request, print_notice);
  if (!prepared) return fail_with(prepared.error());
  const auto& repair = prepared.value();
  print_repair(repair);
  if (!typed("repair " + repair.name()))
    return fail_with(volume_admin::repair_refused("not confirmed"));
  const auto entry = repair.apply(audit_log(options), print_notice);
  if (!entry) return fail_with(entry.error());
  return print_repaired(options, entry.value(),
                        repair.name() + " is rewritten: " + repair.plan().description);
}

}  // namespace wardom::ctl
