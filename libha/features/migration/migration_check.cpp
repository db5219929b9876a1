#include "libha/features/migration/migration_check.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/migration/across_domains.hpp"
#include "libha/core/migration/budget.hpp"
#include "libha/core/model/device_needs.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/guests/disk_copy/survey.hpp"
#include "libha/features/migration/image_check.hpp"
#include "libha/features/migration/migration_targets.hpp"
#include "libha/features/migration/migration_terms.hpp"
#include "libha/features/migration/preflight/link_look.hpp"
#include "libha/features/migration/tls_views.hpp"

namespace wardom::daemon {
namespace {

constexpr std::chrono::seconds kTargetAnswerTimeout{8};
// No further libvirtd is asked after this time.
constexpr std::chrono::seconds kAskingTime{12};
constexpr std::size_t kMostRankedTargets = 16;
// A host's heartbeats say that it is ready a moment after it is.
constexpr std::chrono::seconds kUnreadyTargetWait{3};
constexpr std::chrono::milliseconds kUnreadyTargetPoll{100};
constexpr std::chrono::seconds kOtherDomainTimeout{8};
constexpr std::chrono::milliseconds kOtherDomainPoll{10};
// Measuring the dirty rate takes a second: a tenth of this.
constexpr std::chrono::seconds kTimeWorthMeasuring{10};

// nullopt: `plan` says why not.
std::optional<GuestEntry> guest_to_plan_for(const Sight& sight, const MigrationAsk& ask,
                                            MigrationPlan& plan) {
  const auto& member = sight.loop.member();
  auto view = member.guest_called(to_uuid(ask.guest));
  plan.name = view ? view->entry.name : to_uuid(ask.guest);
  if (!view || view->owner != sight.self.id)
    plan.refuse({"not-here", sight.self.name + " does not hold it",
                 "`wardomctl guest list` says where it is; ask again"});
  else if (!sight.config.migration)
    plan.refuse({"not-configured",
                 "wardom.toml has no [migration], which says how hosts reach each other's libvirt",
                 "add it on every host; see wardom.toml(5)"},
                kUsage);
  else if (ask.to == sight.self.id)
    plan.refuse({"same-host", sight.self.name + " is this host", "name another one, or none"},
                kUsage);
  else if (const auto why = need::why_device_bars_migration(view->entry.needs); !why.empty())
    plan.refuse({"device-pool", "it " + why,
                 "stop it, and start it with `wardomctl guest start " + shell_word(plan.name) +
                     " --on HOST`"});
  else
    return std::move(view->entry);
  return std::nullopt;
}

void take_findings(const preflight::Findings& findings, MigrationPlan& plan) {
  for (const auto& refusal : findings.refusals) plan.refuse(refusal);
  plan.findings.add({{}, findings.remarks});
}

void take_images(Result<std::vector<DiskImage>> images, MigrationPlan& plan) {
  if (!images) return plan.refuse({"copy-storage", images.error().message});
  plan.spec.copy_images = std::move(images).value();
  for (const auto& image : plan.spec.copy_images) plan.size.disk_bytes += image.space;
  if (!plan.spec.copy_images.empty()) plan.spec.allow_post_copy = false;
}

void refuse_for_want_of_targets(MigrationPlan& plan) {
  plan.refuse({"no-target", "no other host can take it",
               plan.excluded.empty() ? "add a host to its domain" : ""});
}

// Keeps the first targets of the plan that leave the room. Without any, it warns or refuses.
void judge_targets(const Admission& admission, const GuestEntry& guest, HostId from,
                   MigrationPlan& plan) {
  constexpr std::size_t kMostJudgedTargets = 8;
  std::vector<PlannedTarget> admitted;
  std::vector<ExcludedHost> excluded;
  for (std::size_t i = 0; i < plan.targets.size() && i < kMostJudgedTargets; ++i) {
    const auto& target = plan.targets[i];
    if (const auto warning = admission.of_guest(guest, from, target.host))
      excluded.push_back({target.name, {warning->id, warning->why, warning->fix}});
    else
      admitted.push_back(target);
  }
  if (excluded.empty() && !admission.refuses()) return;
  if (admitted.empty() && !excluded.empty()) {
    if (admission.refuses())
      plan.refuse(excluded.front().finding, kRefused);
    else
      plan.findings.remarks.push_back(excluded.front().finding);
    return;
  }
  if (!admitted.empty() && admitted.front().host != plan.targets.front().host)
    plan.why_target = "the best host that leaves room for failures";
  plan.targets = std::move(admitted);
  plan.excluded.insert(plan.excluded.end(), excluded.begin(), excluded.end());
}

}  // namespace

// While a thread of the pool works on it, the loop's thread leaves it alone.
struct MigrationCheck::Check {
  MigrationAsk ask;
  Done done;
  MigrationPlan plan;
  Instant began;
  Instant asked{};  // another domain
  GuestEntry guest{};
  preflight::GuestFacts facts{};
  std::optional<std::uint64_t> probed_rate{};
  // In a dry run, and where post-copy is allowed.
  core::HypervisorVersions source_versions{};
  core::HypervisorVersions target_versions{};
};

MigrationCheck::MigrationCheck(boost::asio::io_context& io, SightSource sight, needs::Site site,
                               std::string pace_file, AskHost ask_host, AskDomain ask_domain)
    : io_(io),
      sight_(std::move(sight)),
      ask_host_(std::move(ask_host)),
      ask_domain_(std::move(ask_domain)),
      site_(std::move(site)),
      paces_(std::move(pace_file)) {}

void MigrationCheck::plan(const MigrationAsk& ask, Done done) {
  const auto sight = sight_();
  const auto check = std::make_shared<Check>(
      Check{ask, std::move(done), {{}, sight.self.name}, sight.loop.now().at});
  auto guest = guest_to_plan_for(sight, ask, check->plan);
  if (++open_ > kMaxPending)
    check->plan.refuse({"too-many", "too many migrations are being checked", "try again"});
  if (!check->plan.possible()) return finish(check);
  check->guest = std::move(*guest);
  check->guest.xml = std::string();
  settle_terms(sight, check->guest, ask, check->plan);
  auto question = question_about(sight, check->guest);
  question.copy_storage = ask.copy_storage;
  beside_loop(
      check,
      [this, question](Check& own) {
        own.facts = preflight::look_at_guests(site_, {question}).front();
        take_findings(own.facts.findings, own.plan);
        own.plan.size = own.facts.size;
        own.plan.spec.copy_disks = own.facts.copy_disks;
        take_images(disk_copy::survey(site_, own.ask.guest, own.facts.copy_disks), own.plan);
      },
      &MigrationCheck::judge_disks);
}

// Against what the volume records of them.
void MigrationCheck::judge_disks(const Running& check) {
  const auto& member = sight_().loop.member();
  auto spec = check->plan.spec;
  if (check->ask.mode == core::MigrationMode::post_copy)
    spec.method = core::MigrationMethod::post_copy;
  if (const auto view = member.guest_called(to_uuid(check->ask.guest));
      view && check->plan.possible())
    if (auto why = core::disks_forbid(view->entry, spec, member.level()); !why.empty())
      check->plan.refuse({"copy-storage", std::move(why)});
  choose_targets(check);
}

void MigrationCheck::beside_loop(const Running& check, std::function<void(Check&)> work,
                                 Step then) {
  boost::asio::post(pool_, [this, check, work = std::move(work), then] {
    work(*check);
    boost::asio::post(io_, [this, check, then] { (this->*then)(check); });
  });
}

void MigrationCheck::after(std::chrono::milliseconds pause, const Running& check, Step then) {
  const auto timer = std::make_shared<boost::asio::steady_timer>(io_, pause);
  timer->async_wait([this, check, timer, then](auto) { (this->*then)(check); });
}

void MigrationCheck::choose_targets(const Running& check) {
  auto& plan = check->plan;
  if (!plan.possible()) return finish(check);
  const auto sight = sight_();
  const HostId to = check->ask.to;
  if (to == kNoHost) {
    auto ranked = rank_targets(sight, check->guest, check->facts, kMostRankedTargets);
    plan.targets = std::move(ranked.targets);
    plan.why_target = std::move(ranked.why_first);
    plan.excluded = std::move(ranked.excluded);
    return judge_room(check);
  }
  if (sight.config.find_host(to)->domain != sight.self.domain) return ask_other_domain(check);
  const auto findings = judge_target(sight, check->guest, check->facts, check->ask);
  if (!findings.refusals.empty() && findings.refusals.front().id == kTargetUnready &&
      sight.loop.now().at < check->began + kUnreadyTargetWait)
    return after(kUnreadyTargetPoll, check, &MigrationCheck::choose_targets);
  take_findings(findings, plan);
  if (!plan.possible()) return finish(check);
  plan.targets = {{to, sight.config.find_host(to)->name}};
  judge_room(check);
}

// Only its decider knows which of its hosts are fit.
void MigrationCheck::ask_other_domain(const Running& check) {
  using Kind = ArrivalRequest::Kind;
  const auto sight = sight_();
  auto& plan = check->plan;
  auto spec = plan.spec;
  if (check->ask.mode == core::MigrationMode::post_copy)
    spec.method = core::MigrationMethod::post_copy;
  plan.spec.allow_post_copy = false;
  if (auto why = core::why_stays_in_domain(check->guest, spec, sight.loop.member().level());
      !why.empty())
    plan.refuse({"other-domain", std::move(why)});
  else if (const auto problem = tls_obstacle(sight, sight.self.id))
    plan.refuse({"certificates", problem->what, problem->remedy});
  if (!plan.possible()) return finish(check);
  check->asked = sight.loop.now().at;
  ask_domain_({check->ask.guest, check->ask.to, check->ask.home ? Kind::preferred : Kind::named});
  after(kOtherDomainPoll, check, &MigrationCheck::await_other_domain);
}

void MigrationCheck::await_other_domain(const Running& check) {
  const auto sight = sight_();
  auto& plan = check->plan;
  const auto& named = *sight.config.find_host(check->ask.to);
  const auto domain = "domain " + sight.config.find_domain(named.domain)->name;
  const auto* reply = sight.loop.member().arrival_reply(check->ask.guest);
  if (reply == nullptr || reply->request.at < check->asked || reply->request.target != named.id) {
    if (sight.loop.now().at < check->asked + kOtherDomainTimeout)
      return after(kOtherDomainPoll, check, &MigrationCheck::await_other_domain);
    plan.refuse(
        {"domain-silent", "the decider of " + domain + " does not answer",
         "see `wardomctl status --all`; its hosts must be up, run this release, and reach " +
             sight.self.name + " on UDP port " + std::to_string(sight.config.beats.port)});
    return finish(check);
  }
  const auto text = Names(sight).in_text(reply->text);
  const auto* target = sight.config.find_host(reply->target);
  if (target == nullptr) {
    plan.refuse(
        {"domain-refuses", domain + " cannot take it: " + text, "see `wardomctl status` there"});
    return finish(check);
  }
  plan.targets = {{target->id, target->name}};
  for (const HostId id : reply->other_targets)
    if (const auto* other = sight.config.find_host(id)) plan.targets.push_back({id, other->name});
  if (check->ask.home)
    plan.why_target =
        target == &named ? "it was taken over from there" : "the best host of its own " + domain;
  if (!text.empty())
    plan.findings.remarks.push_back(
        {"rule", text, "migrate it again, or lift that rule with `wardomctl guest set` there"});
  ask_targets(check);
}

void MigrationCheck::judge_room(const Running& check) {
  const auto sight = sight_();
  if (sight.config.placement.policy.tolerate == 0 ||
      check->ask.cause != core::MigrationCause::command)
    return ask_targets(check);
  const auto work = [admission = std::make_shared<const Admission>(sight), from = sight.self.id](
                        Check& own) { judge_targets(*admission, own.guest, from, own.plan); };
  beside_loop(check, work, &MigrationCheck::ask_targets);
}

// One after the other, until one would take it; a dry run asks the others too.
void MigrationCheck::ask_targets(const Running& check) {
  if (!check->plan.possible()) return finish(check);
  const auto sight = sight_();
  std::vector<preflight::Target> libvirts;
  for (const auto& target : check->plan.targets)
    libvirts.push_back(
        libvirt_of(sight, target.host, check->ask.to != kNoHost && !check->ask.home));
  if (const auto& uri = check->plan.spec.overrides.uri; !uri.empty())
    for (auto& libvirt : libvirts) libvirt.uri = uri;
  const auto work = [libvirts](Check& own) {
    auto& plan = own.plan;
    const auto until = std::chrono::steady_clock::now() + kAskingTime;
    const auto ranked = std::exchange(plan.targets, {});
    for (std::size_t i = 0; i < ranked.size(); ++i) {
      const bool first = plan.targets.empty();
      const bool asks = (first || own.ask.dry_run) && std::chrono::steady_clock::now() < until;
      const auto findings =
          asks ? preflight::look_at_target(libvirts[i], {own.facts}, kTargetAnswerTimeout).front()
               : preflight::Findings{};
      if (libvirts[i].named || (first && findings.refusals.empty())) take_findings(findings, plan);
      if (findings.refusals.empty()) {
        plan.targets.push_back(ranked[i]);
        if (first && i > 0) plan.why_target = "the best host whose libvirt would take it";
      } else if (!libvirts[i].named) {
        plan.excluded.push_back({ranked[i].name, findings.refusals.front()});
      }
    }
    if (!plan.possible() || !plan.targets.empty()) return;
    if (own.ask.home)
      return plan.refuse({"no-target", "no host of its own domain can take it live",
                          "to restart it there instead, see \"Bring guests home\" in domains.md"});
    refuse_for_want_of_targets(plan);
  };
  beside_loop(check, work, &MigrationCheck::ask_for_images);
}

// One after the other, until one could create them.
void MigrationCheck::ask_for_images(const Running& check) {
  const auto& plan = check->plan;
  if (!plan.possible() || plan.spec.copy_images.empty()) return measure(check);
  const auto answered = [this, check](const boost::json::value& reply) {
    const auto images = api::reply_of_line<api::CheckImages>(reply);
    if (images) return verify_way(check, images.value().host_uuid.value_or(""));
    auto& own = check->plan;
    const auto name = own.targets.front().name;
    const preflight::Finding finding{"target-images",
                                     name + " cannot take its disks: " + images.error().message};
    own.targets.erase(own.targets.begin());
    own.why_target = "the best host that can take its disks";
    if (check->ask.to != kNoHost) {
      own.refuse(finding);
    } else {
      own.excluded.push_back({name, finding});
      if (own.targets.empty()) refuse_for_want_of_targets(own);
    }
    ask_for_images(check);
  };
  ask_host_(plan.targets.front().host,
            images_check_request(check->ask.guest, plan.spec.copy_images), answered);
}

void MigrationCheck::verify_way(const Running& check, const std::string& host_uuid) {
  const auto sight = sight_();
  auto& plan = check->plan;
  if (!check->ask.dry_run) plan.targets.resize(1);  // no retry goes to a host that was not verified
  auto uri = plan.spec.overrides.uri;
  const auto& pattern = sight.config.migration->uri;
  const bool by_address =
      uri.empty() && (pattern.contains("/{address}/") || pattern.contains("@{address}/"));
  if (uri.empty()) uri = libvirt_of(sight, plan.targets.front().host, false).uri;
  const auto work = [uri, host_uuid, by_address](Check& own) {
    const auto why = leads_elsewhere(uri, host_uuid, by_address, kTargetAnswerTimeout);
    if (!why.empty())
      own.plan.refuse({"target-identity",
                       "its disks are not sent to " + own.plan.targets.front().name + ": " + why});
  };
  beside_loop(check, work, &MigrationCheck::measure);
}

void MigrationCheck::measure(const Running& check) {
  auto& plan = check->plan;
  if (!plan.possible()) return finish(check);
  const auto sight = sight_();
  const HostId to = plan.targets.front().host;
  const auto& how = *sight.config.migration;
  plan.link = sight.loop.member().migration_link(to, sight.loop.now().at);
  const auto pace = paces_.of(sight, plan.link, std::nullopt);
  const auto first_pass = std::chrono::seconds{plan.size.used_bytes / pace.bytes_per_second};
  const bool decides = check->ask.mode == core::MigrationMode::automatic &&
                       plan.spec.allow_post_copy == true && first_pass >= kTimeWorthMeasuring;
  if (!check->ask.dry_run && plan.spec.allow_post_copy != true) return estimate(check);
  // A host's name may lead over the other link.
  const bool probes =
      check->ask.dry_run && pace.source != RateSource::migrations && how.uri.contains("{address}");
  const auto work = [this, decides, probes, uri = libvirt_of(sight, to, false).uri](Check& own) {
    if (own.ask.dry_run || decides)
      own.plan.size.dirty_bytes_per_second = preflight::measure_dirty_rate(site_, own.facts);
    if (probes) own.probed_rate = preflight::probe_link_rate(uri, site_.libvirt_uri, site_.timeout);
    const auto& named_uri = own.plan.spec.overrides.uri;
    own.source_versions = preflight::ask_versions(site_.libvirt_uri, site_.timeout);
    own.target_versions =
        preflight::ask_versions(named_uri.empty() ? uri : named_uri, kTargetAnswerTimeout);
  };
  beside_loop(check, work, &MigrationCheck::estimate);
}

void MigrationCheck::estimate(const Running& check) {
  auto& plan = check->plan;
  const auto sight = sight_();
  if (check->source_versions.known() && check->target_versions.known())  // else the job asks
    judge_post_copy(*sight.config.migration,
                    core::post_copy_faults(check->source_versions, check->target_versions,
                                           transport_facts(plan).encrypted_bytes()),
                    check->ask, plan);
  if (!plan.possible()) return finish(check);
  const auto pace = paces_.of(sight, plan.link, check->probed_rate);
  auto spec = plan.spec;
  spec.rate_mib = core::lower_rate(spec.rate_mib, rate_limit_mib(sight, plan.link));
  plan.rate_source = pace.source;
  plan.estimate =
      core::estimate_migration(plan.size, pace, check->ask.mode, spec, *sight.config.migration);
  plan.spec.method = plan.estimate->method;
  if (check->ask.dry_run)
    remark_on_versions(*sight.config.migration, check->source_versions, check->target_versions,
                       plan);
  remark_on_tls_rekey(*sight.config.migration,
                      core::older_of(check->source_versions, check->target_versions), plan);
  if (!plan.estimate->time)
    plan.findings.remarks.push_back(
        {"not-converging", "it changes its memory faster than the link carries it",
         "give a longer --max-pause, allow post-copy, or migrate it when it is less busy"});
  finish(check);
}

void MigrationCheck::finish(const Running& check) {
  --open_;
  check->done(std::move(check->plan));
}

void MigrationCheck::on_progress(const core::MigrationProgress& progress) {
  if (auto save = paces_.on_progress(progress)) boost::asio::post(pool_, std::move(save));
}

void MigrationCheck::on_event(const core::MigrationEvent& event) {
  if (auto save = paces_.on_event(event, sight_().loop.now().at))
    boost::asio::post(pool_, std::move(save));
}

}  // namespace wardom::daemon
