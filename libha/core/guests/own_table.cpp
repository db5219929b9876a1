#include "libha/core/guests/own_table.hpp"

#include <algorithm>
#include <set>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/model/host_note.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/setting_tags.hpp"

namespace wardom::core {
namespace {

// Longer than a change of spanning tree, or a restart of a bridge.
constexpr Duration kNetworkDownFor = std::chrono::seconds{40};

// A guest that has connected under a key goes on to use it.
void keep_keys(StoreAccess& access, const StoreAccess& before) {
  if (access.stores.empty() && access.obstacle.empty() && !before.stores.empty())
    access.obstacle = "storage fencing is switched off";
  for (const auto& old : before.stores) {
    auto store = std::ranges::find(access.stores, old.store, &StoreKeys::store);
    if (store == access.stores.end()) store = access.stores.insert(store, {old.store, {}});
    std::set keys(old.keys.begin(), old.keys.end());
    keys.insert(store->keys.begin(), store->keys.end());
    store->keys.assign(keys.begin(), keys.end());
  }
  const auto too_many = [](const StoreKeys& store) { return store.keys.size() > kMaxStoreKeys; };
  if (access.stores.size() > kMaxStores || std::ranges::any_of(access.stores, too_many))
    access = {before.stores, "it has had too many stores or addresses since it booted"};
}

}  // namespace

void mark_yielded(GuestEntry& entry, const std::string& why, WallTime now) {
  entry.phase = GuestPhase::yielded;
  entry.parting = false;
  entry.hand_over.reset();
  entry.reason = why;
  entry.since = now;
}

bool OwnTable::on_ready(const VolumeReady& ready, Instant now) {
  const bool same = me_.incarnation == ready.incarnation && me_.epoch == ready.epoch;
  me_ = ready;
  if (same && loaded_) return false;
  loaded_ = false;
  releasing_ = false;
  reads_count_from_ = now;
  return true;
}

bool OwnTable::load(Turn& turn) {
  // A read issued before the keeper named this daemon's epoch may lack the last writes.
  const auto& own = board_.table(self());
  if (!own.read_issued || *own.read_issued < reads_count_from_) {
    board_.want_table(self());
    return false;
  }
  if (!own.known()) {
    // A table that cannot be read is never overwritten: it may be the only record of a guest.
    if (!load_failed_)
      turn.note({Severity::error, "target", self(), GuestId{}, RecoveryId{}, Step::none,
                 "own host table cannot be read, nothing is claimed or recorded: " + own.error});
    load_failed_ = true;
    board_.want_table(self());
    return false;
  }
  load_failed_ = false;
  loaded_ = true;
  rewritten_for_ = kFirstLevel;
  cell_.adopt(own.record);
  cell_.saw(own.sequence);
  board_.want_all();
  return true;
}

bool OwnTable::on_written(const CellWritten& written, Turn& turn) {
  if (!cell_.on_written(written, turn.now.at, inquiry_interval(evidence_.timing()))) return false;
  if (!written.acknowledged) {
    turn.note({Severity::warning, "target", self(), GuestId{}, RecoveryId{}, Step::none,
               "host table not acknowledged: " + written.error});
    return false;
  }
  board_.want_table(self());  // the board shows only what was read from the volume
  return true;
}

void OwnTable::on_missing(const HostMisses& misses, Instant now) {
  missing_ = misses.names;
  std::erase_if(networks_down_,
                [&](const auto& one) { return !std::ranges::contains(misses.names, one.first); });
  for (const auto& name : misses.names)
    if (name.starts_with(need::kInterface) || name.starts_with(need::kNetwork))
      networks_down_.try_emplace(name, NetworkDown{now});
}

void OwnTable::age_missing(Instant now) {
  for (auto& [name, down] : networks_down_) down.lasts = now - down.since >= kNetworkDownFor;
}

const std::string* OwnTable::lost_network(const GuestEntry& entry) const {
  for (const auto& [name, down] : networks_down_)
    if (down.lasts && std::ranges::contains(entry.needs, name)) return &name;
  return nullptr;
}

bool OwnTable::has_network_down(const GuestEntry& entry) const {
  return std::ranges::any_of(entry.needs,
                             [&](const auto& one) { return networks_down_.contains(one); });
}

void OwnTable::record_resources() {
  if (offers_ && *offers_ != cell_.wanted().offers) cell_.change().offers = *offers_;
  // An earlier daemon's word that it reaches a store, which this one does not watch yet.
  const auto is_of_store = [](const std::string& one) { return one.starts_with(need::kReaches); };
  if (!offers_ && std::ranges::any_of(cell_.wanted().offers, is_of_store))
    std::erase_if(cell_.change().offers, is_of_store);
  if (missing_ && *missing_ != cell_.wanted().missing) cell_.change().missing = *missing_;
  if (link_mib_ && *link_mib_ != cell_.wanted().link_mib) cell_.change().link_mib = *link_mib_;
  if (owner_fence_ && owner_fence_ != content().owner_fence)
    cell_.change().owner_fence = owner_fence_;
  if (board_.level() >= kFourthLevel && content().newest_setting_tag != kNewestSettingTag)
    cell_.change().newest_setting_tag = kNewestSettingTag;
  if (board_.level() >= kFourthLevel && trust_ && trust_->own != content().authority)
    cell_.change().authority = trust_->own;
  if (!access_ || board_.level() < kThirdLevel) return;
  auto access = *access_;
  if (content().access_of == me_.incarnation) keep_keys(access, content().access);
  const auto of = access == StoreAccess{} ? Incarnation{} : me_.incarnation;
  if (access == content().access && of == content().access_of) return;
  cell_.change().access = std::move(access);
  cell_.change().access_of = of;
}

void OwnTable::keep_level(Level level) {
  const auto& own = board_.table(self());
  const bool behind = own.known() && own.sequence != Sequence{} && own.level < level;
  if (!loaded_ || !behind || rewritten_for_ >= level) return;
  rewritten_for_ = level;
  cell_.change();
}

void OwnTable::flush(Turn& turn) {
  if (const auto ticket = cell_.due(turn)) turn.orders.tables.push_back({*ticket, cell_.wanted()});
}

void OwnTable::check_verdict(Turn& turn) {
  const bool verdict = board_.verdict_on(self(), me_.incarnation) != nullptr;
  if (verdict && !declared_dead_)
    turn.note(
        with_topic(NoteTopic::self_fence,
                   {Severity::error, "target", self(), GuestId{}, RecoveryId{}, Step::none,
                    "this host's incarnation was declared dead: its guests are ended, reboot it"}));
  declared_dead_ = verdict;
}

bool OwnTable::begin_release(Instant now) {
  if (releasing_) return true;
  if (cell_.in_flight()) return false;
  releasing_ = true;
  loaded_ = false;
  reads_count_from_ = now;
  return true;
}

bool OwnTable::released_all() const {
  return releasing_ && loaded_ && cell_.settled() &&
         std::ranges::none_of(entries(), [&](const GuestEntry& entry) { return owns(entry); });
}

bool OwnTable::trusts(const std::string& authority) const {
  return authority.empty() || (trust_ && std::ranges::contains(trust_->others, authority));
}

const GuestEntry* OwnTable::find(GuestId guest) const {
  for (const auto& entry : entries())
    if (entry.guest == guest) return &entry;
  return nullptr;
}

GuestEntry* OwnTable::change(GuestId guest) {
  for (auto& entry : cell_.change().guests)
    if (entry.guest == guest) return &entry;
  return nullptr;
}

const GuestEntry* OwnTable::find_held(GuestId guest) const {
  const auto* entry = find(guest);
  return entry != nullptr && holds(*entry) ? entry : nullptr;
}

// Nothing is written before the table is loaded.
Instant OwnTable::next_deadline() const {
  return loaded_ ? cell_.retry_deadline().value_or(Instant::never()) : Instant::never();
}

void OwnTable::add_problems(std::vector<Problem>& list) const {
  if (declared_dead_) list.push_back({"host-declared-dead"_problem, about(self())});
  if (load_failed_) list.push_back({"volume-damaged/own-table"_problem, about(self())});
  if (const auto since = cell_.failing_since();
      since && loaded() && cell_.failed_at() >= *since + evidence_.timing().feed_window)
    list.push_back({"volume-damaged/own-writes"_problem, about(self())});
}

}  // namespace wardom::core
