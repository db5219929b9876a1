#include "libha/features/audit/audit_desk.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <boost/asio/post.hpp>
#include <utility>

#include "libha/base/proc/hook_refusals.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/audit/audit_entries.hpp"
#include "libha/features/audit/trail/expiry.hpp"
#include "libha/features/audit/trail/query.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {
namespace {

constexpr std::size_t kMaxAuditReaders = 16;
constexpr std::chrono::seconds kAuditMeasureInterval{10};
constexpr std::chrono::minutes kAgeingInterval{20};
constexpr std::size_t kMaxHashedConfigBytes = std::size_t{64} * 1024 * 1024;

AuditPeers audit_peers(const Config& config, const HostConfig& self, const runtime::Loop& loop,
                       Relay& relay) {
  AuditPeers peers{relay, {}, [&loop] {
                     const auto& held = loop.keys();
                     std::vector keys{held.sends(), held.present()};
                     if (held.next() != nullptr) keys.push_back(*held.next());
                     return keys;
                   }};
  for (const auto* host : config.members(self.domain))
    if (host->id != self.id) peers.names[host->id] = host->name;
  return peers;
}

// A viewer's questions are not to have wardomd's priority over guests.
void read_politely() { ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), 10); }

constexpr const char* kTooManyAuditReaders = "too many are reading the audit trail; try again";

}  // namespace

AuditDesk::AuditDesk(boost::asio::io_context& io, const Config& config, const HostConfig& self,
                     const runtime::Loop& loop, Relay& relay, const Places& places)
    : io_(io),
      config_(config),
      self_name_(self.name),
      loop_(loop),
      run_dir_(places.run_dir),
      peers_(audit_peers(config, self, loop, relay)),
      recorder_(io, audit::Folder(places.folder), {self.name, audit::this_installation()},
                [this] { publisher_.announce(); }),
      publisher_(io, recorder_, peers_),
      collector_(io, recorder_, peers_, std::chrono::days{config.audit.keep_days}) {
  look_at_config(places.config_file);
}

// ---- recording ----------------------------------------------------------------------------------

CommandWatch AuditDesk::watch() {
  CommandWatch watch;
  watch.on_refusal = [this](const control::Refusal& refusal) {
    add_refusal(refusal_entry(refusal, self_name_));
  };
  watch.on_change =
      [this](const CommandCall& call) -> std::function<void(const boost::json::value&)> {
    if (!call.origin.empty()) return {};  // it is on record where it was asked
    auto entry = request_entry(call.caller, call.request, self_name_);
    if (!entry) return {};
    if (const auto uuid = parse_bits(entry->subject))
      entry->subject = Names(config_, loop_.member()).guest(GuestId{*uuid});
    return changes_.begin(std::move(*entry));
  };
  watch.may_change = [this](const CommandCall& call) -> Result<void> {
    if (!request_entry(call.caller, call.request)) return success();
    return quota_.take(call.caller.user, Clock::now());
  };
  return watch;
}

void AuditDesk::add_refusal(const audit::Entry& entry) {
  if (throttle_.admits(entry, Clock::now())) recorder_.add(entry);
}

void AuditDesk::on_note(const core::Note& note) {
  auto entry = note_entry(note);
  if (!entry) return;
  const Names names(config_, loop_.member());
  entry->detail = names.in_text(entry->detail);
  if (!note.guest.is_zero()) return naming_.add(std::move(*entry), note.guest, Clock::now());
  if (note.host != kNoHost) entry->subject = names.host_text(note.host);
  recorder_.add(std::move(*entry));
}

// As it is recorded, or else as this host's libvirt has it.
std::optional<std::string> AuditDesk::name_of(const GuestId& guest) const {
  const auto uuid = to_uuid(guest);
  if (auto name = Names(config_, loop_.member()).guest(guest); name != uuid) return name;
  const auto here = loop_.member().guest_here(uuid);
  if (here && here->guest == guest && !here->name.empty()) return here->name;
  return std::nullopt;
}

void AuditDesk::look_at_config(const std::filesystem::path& file) {
  recorder_.work([this, file]() -> std::function<void()> {
    const auto& folder = recorder_.folder();
    const auto text = audit::small_file(file, kMaxHashedConfigBytes);
    const auto hash = audit::keyed_hash({}, text).substr(0, 16);
    const auto before = audit::small_file(folder.root() / "config");
    if (text.empty() || hash == before) return {};
    audit::Entry entry{.kind = audit::Kind::direct,
                       .action = "config-changed",
                       .subject = file,
                       .detail = "wardomd starts with fingerprint " + hash +
                                 (before.empty() ? ", its first" : ", after " + before)};
    // If this fails, the next start records the change again.
    if (folder.make()) [[maybe_unused]]
      const auto kept = proc::replace_file(folder.root() / "config", hash + "\n");
    return [this, entry = std::move(entry)] { recorder_.add(entry); };
  });
}

void AuditDesk::take_hook_refusals() {
  recorder_.work([this]() -> std::function<void()> {
    auto refusals = proc::take_hook_refusals(run_dir_);
    if (refusals.empty()) return {};
    return [this, refusals = std::move(refusals)] {
      for (const auto& one : refusals)
        add_refusal({.kind = audit::Kind::refusal,
                     .user = "libvirt",
                     .action = "hook-" + one.operation,
                     .subject = one.guest,
                     .detail = one.unix_ms == 0 ? "" : "at " + audit::utc_text(one.unix_ms),
                     .result = audit::Outcome::refused,
                     .error = one.reason,
                     .count = one.count});
    };
  });
}

void AuditDesk::measure() {
  if (Clock::now() < next_measurement_) return;
  next_measurement_ = Clock::now() + kAuditMeasureInterval;
  recorder_.work([this]() -> std::function<void()> {
    const auto own = recorder_.folder().own();
    if (!own) return {};
    return [this, usage = audit::usage_of(recorder_.folder(), *own)] { quota_.set_usage(usage); };
  });
}

void AuditDesk::expire() {
  const auto elapsed = std::chrono::floor<std::chrono::seconds>(Clock::now() - aged_at_);
  if (elapsed < kAgeingInterval) return;
  aged_at_ += elapsed;
  recorder_.work([this, elapsed, keep = std::chrono::days{config_.audit.keep_days}] {
    return [this, expired = audit::expire(recorder_.folder(), elapsed, keep)] {
      expiry_trouble_ = expired ? "" : expired.error().message;
      if (expired)
        for (const auto& entry : expired.value()) recorder_.add(entry);
    };
  });
}

void AuditDesk::every_second() {
  for (auto& count : throttle_.take_counts(Clock::now())) recorder_.add(std::move(count));
  changes_.every_second();
  naming_.release(Clock::now());
  recorder_.every_second();
  collector_.every_second();
  take_hook_refusals();
  measure();
  expire();
}

void AuditDesk::flush(std::chrono::milliseconds timeout) {
  for (auto& count : throttle_.take_counts(Clock::now(), true)) recorder_.add(std::move(count));
  changes_.flush();
  naming_.release(Clock::time_point::max());
  recorder_.flush(timeout);
}

void AuditDesk::add_problems(HostId self, std::vector<core::Problem>& problems) const {
  const auto add = [&](core::ProblemId id, const std::string& error) {
    if (!error.empty())
      problems.push_back({id, core::about(self), {{"error", core::Phrase{error, false}}}});
  };
  add("audit-flooded"_problem, quota_.trouble(Clock::now()));
  if (const auto trouble = recorder_.trouble(); !trouble.empty())
    return add("audit-not-written"_problem, trouble);
  add("audit-not-written/copies"_problem, collector_.trouble());
  add("audit-not-written/expiry"_problem, expiry_trouble_);
}

// ---- reading ------------------------------------------------------------------------------------

void AuditDesk::list(const Call<api::ListAudit>& call) {
  auto query = audit::query_from(call.request);
  if (!query) return call.fail(kUsage, query.error().message);
  if (pages_asked_ >= kMaxAuditReaders) return call.fail(kFailed, kTooManyAuditReaders);
  ++pages_asked_;
  boost::asio::post(readers_, [this, query = std::move(query).value(),
                               answer = call.later()]() mutable {
    read_politely();
    auto page = audit::read_page(recorder_.folder(), query);
    boost::asio::post(io_, [this, page = std::move(page), answer = std::move(answer)]() mutable {
      --pages_asked_;
      page.behind = collector_.behind();
      answer.reply(page);
    });
  });
}

void AuditDesk::verify(const Call<api::VerifyAudit>& call) {
  if (verify_next_.size() >= kMaxAuditReaders) return call.fail(kFailed, kTooManyAuditReaders);
  verify_next_.push_back(call.later());
  begin_verify();
}

void AuditDesk::begin_verify() {
  if (verify_next_.empty() || std::exchange(verifying_, true)) return;
  collector_.gather_witnesses([this](std::vector<audit::Witness> witnesses) {
    boost::asio::post(readers_, [this, witnesses = std::move(witnesses),
                                 answers = std::exchange(verify_next_, {})]() mutable {
      read_politely();
      auto reply = audit::verify(recorder_.folder(), witnesses);
      boost::asio::post(io_, [this, reply = std::move(reply), answers = std::move(answers)] {
        for (const auto& answer : answers) answer.reply(reply);
        verifying_ = false;
        begin_verify();
      });
    });
  });
}

}  // namespace wardom::daemon
