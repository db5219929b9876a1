// The audit trail in wardomd (docs/audit.md): takes what is to be recorded, and serves the commands
// "audit" and "audit-verify". On the loop's thread; no call waits for a disk.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/core/model/inputs.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/features/audit/audit_changes.hpp"
#include "libha/features/audit/audit_naming.hpp"
#include "libha/features/audit/audit_recorder.hpp"
#include "libha/features/audit/audit_replication.hpp"
#include "libha/features/audit/trail/room.hpp"
#include "libha/features/audit/trail/throttle.hpp"
#include "libha/features/commands.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::daemon {

class AuditDesk {
 public:
  struct Places {
    std::filesystem::path folder;
    std::filesystem::path run_dir;  // where the libvirt hook leaves its refusals
    std::filesystem::path config_file;
  };

  AuditDesk(boost::asio::io_context& io, const Config& config, const HostConfig& self,
            const runtime::Loop& loop, Relay& relay, const Places& places);

  CommandWatch watch();
  void on_note(const core::Note& note);
  void every_second();
  void add_problems(HostId self, std::vector<core::Problem>& problems) const;
  // Before the program ends.
  void flush(std::chrono::milliseconds timeout);

  void list(const Call<api::ListAudit>& call);
  void verify(const Call<api::VerifyAudit>& call);
  // What hosts ask of each other.
  void offer(const Call<api::OfferAudit>& call) { collector_.take_offer(call); }
  void heads(const Call<api::ListAuditHeads>& call) { publisher_.serve_heads(call); }
  void fetch(const Call<api::FetchAudit>& call) { publisher_.serve_fetch(call); }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] std::optional<std::string> name_of(const GuestId& guest) const;
  void add_refusal(const audit::Entry& entry);
  void look_at_config(const std::filesystem::path& file);
  void take_hook_refusals();
  void measure();
  void expire();
  void begin_verify();

  boost::asio::io_context& io_;
  const Config& config_;
  const std::string self_name_;
  const runtime::Loop& loop_;
  const std::filesystem::path run_dir_;
  const AuditPeers peers_;
  audit::Throttle throttle_;
  AuditChanges changes_{[this](audit::Entry entry, audit::RequestLink link) {
    recorder_.add(std::move(entry), std::move(link));
  }};
  AuditNaming naming_{[this](const GuestId& guest) { return name_of(guest); },
                      [this](audit::Entry entry) { recorder_.add(std::move(entry)); }};
  audit::ChangeQuota quota_;
  Clock::time_point next_measurement_;
  Clock::time_point aged_at_{Clock::now()};
  std::string expiry_trouble_;
  std::size_t pages_asked_{0};
  bool verifying_{false};
  // They have asked while a check was under way.
  std::vector<Responder<api::AuditVerdict>> verify_next_;
  AuditRecorder recorder_;
  AuditPublisher publisher_;
  AuditCollector collector_;
  boost::asio::thread_pool readers_{2};  // one at most verifies
};

}  // namespace wardom::daemon
