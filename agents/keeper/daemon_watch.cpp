#include "agents/keeper/daemon_watch.hpp"

#include <utility>

#include "agents/keeper/identity.hpp"
#include "libha/adapters/volume/disk/block_io.hpp"

namespace wardom::keeper {

DaemonWatch::DaemonWatch(std::string run_dir, const Bits128& boot_id, Actions actions)
    : run_dir_(std::move(run_dir)), boot_id_(boot_id), actions_(std::move(actions)) {
  const auto kept = load_daemon(run_dir_, boot_id_);
  if (!kept) return;
  life_ = DaemonLife({kept->epoch, kept->run});
  kept_ = life_.record();
  if (kept->run != 0) process_ = PeerProcess::open(kept->pid, kept->start_time);
  life_.begin(disk::raw_now());
}

bool DaemonWatch::greet(std::uint64_t run, std::int32_t pid, Instant now) {
  if (!life_.greet(run, now)) return false;
  process_ = PeerProcess::open(pid, std::nullopt);
  return true;
}

bool DaemonWatch::record_write() {
  life_.wrote();
  return keep(life_.record());
}

void DaemonWatch::tick(Instant now, Duration t_f, bool writes_settled) {
  auto next = life_;
  const auto order = next.tick(now, t_f, {process_.ended(), writes_settled});
  // A successor has to know first which epochs were used; until it can, the old one is owed.
  if (order == DaemonLife::Order::epoch_raised && !keep(next.record())) return;
  life_ = next;
  switch (order) {
    case DaemonLife::Order::none:
      break;
    case DaemonLife::Order::kill:
      log(Severity::error,
          "wardomd (pid " + std::to_string(process_.pid()) + ") has not turned for " +
              std::to_string(whole_ms(DaemonLife::patience(t_f))) + " ms: it hangs, and is killed");
      process_.kill();
      // Its exit may hang in the kernel and is not waited for: without this connection it can do
      // nothing on the volume any more.
      actions_.disconnect();
      break;
    case DaemonLife::Order::epoch_raised:
      log(Severity::notice, "daemon epoch " + std::to_string(life_.epoch().value) +
                                ": what an earlier wardomd held and had not claimed is released");
      actions_.epoch_raised();
      break;
  }
  keep(life_.record());
}

bool DaemonWatch::keep(const DaemonLife::Record& record) {
  if (record == kept_) return true;
  const auto kept = save_daemon(
      run_dir_, {boot_id_, record.epoch, record.run, process_.pid(), process_.start_time()});
  if (!kept) {
    trouble_.present(kept.error().message + ": wardomd can change nothing", disk::raw_now());
    return false;
  }
  kept_ = record;
  trouble_.gone("wardomd is on record again");
  return true;
}

}  // namespace wardom::keeper
