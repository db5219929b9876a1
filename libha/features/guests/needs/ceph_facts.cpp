#include "libha/features/guests/needs/ceph_facts.hpp"

#include <boost/outcome/try.hpp>

#include "libha/adapters/ceph/helper.hpp"
#include "libha/base/text/join.hpp"
#include "libha/features/guests/needs/libvirt_facts.hpp"

namespace wardom::needs {
namespace {

constexpr std::chrono::seconds kBadAnswerLasts{2};
constexpr std::chrono::seconds kAccessLasts{30};
constexpr std::chrono::minutes kRightsLast{10};
constexpr std::chrono::seconds kCephStall{60};
constexpr std::chrono::seconds kTroubleLasts{45};  // after the last round that found it
constexpr std::size_t kMaxCephAddresses = 16;

std::string key_of(const guestxml::RbdSource& source) {
  return joined({source.route(), source.user, source.secret, ceph::pool_of(source.image)}, " ");
}

}  // namespace

std::shared_ptr<CephFacts> make_ceph_facts() { return std::make_shared<CephFacts>(); }

Result<ceph::Login> login_of(const Site& site, const guestxml::RbdSource& source) {
  ceph::Login login{source.monitors, source.config_file, source.user};
  if (source.secret.empty()) return login;
  BOOST_OUTCOME_TRY(login.key, ask_ceph_key(site, source.secret));
  return login;
}

ceph::Reply CephFacts::ask(const Site& site, const guestxml::RbdSource& source, Question question) {
  const bool of_image = question == Question::features;
  const bool rights = question == Question::rights;
  const auto key = key_of(source) + (of_image ? " " + source.image : "") + (rights ? "?" : "");
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(known_, [](const auto& one) { return one.second.fresh_until < Clock::now(); });
    if (const auto found = known_.find(key); found != known_.end()) return found->second.reply;
  }
  const auto login = login_of(site, source);
  if (!login) return {ceph::Fault::no_helper, login.error().message};
  auto reply = ceph::ask({.action = of_image ? ceph::Action::examine : ceph::Action::probe,
                          .login = login.value(),
                          .pool = ceph::pool_of(source.image),
                          .images = {source.image},
                          .rights = rights},
                         site.timeout);
  const bool good = reply.fault == ceph::Fault::none && !of_image && reply.may_blocklist == rights;
  const std::chrono::seconds lasts = !good ? kBadAnswerLasts : rights ? kRightsLast : kAccessLasts;
  const std::lock_guard lock(mutex_);
  known_[key] = {reply, Clock::now() + lasts};
  if (!reply.address.empty() && addresses_.size() < kMaxCephAddresses)
    addresses_.insert(reply.address);
  if (!reply.fsid.empty()) clusters_[source.route()] = reply.fsid;
  return reply;
}

std::string CephFacts::why_unusable(const Site& site, const guestxml::RbdSource& source,
                                    const std::string& fsid) {
  auto reply = ask(site, source, Question::access);
  if (!reply.fsid.empty() && reply.fsid != fsid)
    reply = {ceph::Fault::other, "the monitors are of cluster " + reply.fsid + ", not " + fsid};
  const std::lock_guard lock(mutex_);
  if (reply.fault == ceph::Fault::none || reply.fault == ceph::Fault::no_helper) {
    troubles_.erase(key_of(source));
    return {};
  }
  const auto now = Clock::now();
  auto& trouble = troubles_.try_emplace(key_of(source), Trouble{"", now, now}).first->second;
  trouble.seen = now;
  if (reply.fault != ceph::Fault::no_answer || now - trouble.since >= kCephStall)
    trouble.text = reply.error;
  return trouble.text;
}

std::set<std::string> CephFacts::troubles() const {
  const std::lock_guard lock(mutex_);
  std::set<std::string> texts;
  for (const auto& [key, trouble] : troubles_)
    if (!trouble.text.empty() && Clock::now() - trouble.seen < kTroubleLasts)
      texts.insert(trouble.text);
  return texts;
}

std::set<std::string> CephFacts::addresses() const {
  const std::lock_guard lock(mutex_);
  return addresses_;
}

std::map<std::string, std::string> CephFacts::clusters() const {
  const std::lock_guard lock(mutex_);
  return clusters_;
}

}  // namespace wardom::needs
