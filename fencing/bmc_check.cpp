#include "fencing/bmc_check.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>
#include <thread>
#include <utility>

#include "fencing/said.hpp"
#include "libha/adapters/power/bmc_name.hpp"

namespace wardom::fencing {
namespace {

constexpr std::chrono::milliseconds kSlotReadTimeout{1500};

std::vector<HostId> ids_of(const std::vector<const HostConfig*>& hosts) {
  std::vector<HostId> ids;
  ids.reserve(hosts.size());
  for (const auto* host : hosts) ids.push_back(host->id);
  return ids;
}

Bits128 own_dmi_uuid() {
  std::string text;
  std::ifstream("/sys/class/dmi/id/product_uuid") >> text;
  return parse_bits(text).value_or(Bits128{});
}

}  // namespace

BmcCheck::BmcCheck(const Config& config, const HostConfig& self,
                   std::chrono::steady_clock::time_point until)
    : config_(config),
      self_(self.id),
      until_(until),
      members_(config.members(self.domain)),
      ids_(ids_of(members_)),
      slots_(read_slots(config, ids_, kSlotReadTimeout)) {
  identities_.set_dmi(self_, own_dmi_uuid());
  for (const auto* host : members_)
    if (host->bmc && host->bmc->guid) identities_.set_configured(host->id, *host->bmc->guid);
  if (slots_)
    for (const auto& [host, slot] : slots_.value()) identities_.set_dmi(host, slot.dmi_uuid);
}

std::string BmcCheck::name(HostId host) const {
  const auto found = std::ranges::find(members_, host, &HostConfig::id);
  return found == members_.end() ? "host " + std::to_string(host.value) : (*found)->name;
}

core::BmcIdentity BmcCheck::identity(HostId host, const Bmcs& bmcs) {
  for (const auto& [id, guid] : bmcs.guids()) identities_.set_reported(id, guid);
  if (identities_.of(host).disabled() && !std::exchange(asked_all_, true)) {
    auto others = members_;
    std::erase_if(others, [&](const auto* one) { return !one->bmc || one->id == host; });
    if (const auto theirs = Bmcs::create(config_.timing, others, until_)) {
      theirs.value()->read(ids_of(others));
      for (const auto& [id, guid] : theirs.value()->guids()) identities_.set_reported(id, guid);
    }
  }
  return identities_.of(host);
}

std::string BmcCheck::describe(HostId host) const {
  if (identities_.of(host).state == core::BmcIdentity::State::unread)
    return "its BMC cannot be verified to be its own: " +
           (slots_ ? "its slot on the state volume cannot be read" : slots_.error().message);
  const auto& bmc = config_.find_host(host)->bmc;
  const auto found = identities_.describe(
      host, [this](HostId one) { return name(one); }, bmc ? bmc_name(*bmc) : "");
  return found.what + "; " + found.remedy;
}

Result<std::vector<HostId>> BmcCheck::still_slots(const Slots& before,
                                                  std::vector<HostId> hosts) const {
  using std::chrono::steady_clock;
  const auto until = steady_clock::now() + disk_silent_after(config_.timing);
  for (bool last = false; !hosts.empty() && !last;) {
    std::this_thread::sleep_for(config_.timing.beat_interval);
    last = steady_clock::now() >= until;
    const auto now = read_slots(config_, hosts, kSlotReadTimeout);
    if (!now) return now.error();
    std::erase_if(hosts, [&](HostId host) { return grew(host, before, now.value()); });
  }
  return hosts;
}

void BmcCheck::record_witnesses(HostId host, const std::filesystem::path& file) const {
  if (!slots_) return;
  auto others = ids_;
  std::erase_if(others, [&](HostId one) { return one == host || one == self_; });
  const auto still = still_slots(slots_.value(), others);
  if (!still) return;
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  std::ofstream out(file);
  for (const HostId one : others)
    if (!std::ranges::contains(still.value(), one)) out << one.value << '\n';
  if (!out.flush())
    warned("cannot write " + file.string() + ": other hosts are not watched after the power-off");
}

bool BmcCheck::reads_off(HostId host) const {
  const auto found = std::ranges::find(members_, host, &HostConfig::id);
  const auto bmcs = Bmcs::create(config_.timing, {*found}, until_);
  return bmcs && bmcs.value()->read(host).state == port::PowerState::off;
}

std::string BmcCheck::doubt_off(HostId host, const std::filesystem::path& file,
                                const std::string& device) const {
  const bool by_bmc = device == "BMC";
  const std::string address = by_bmc ? "BMC address" : "outlet list";
  const auto went_off = device + " went off: the " + address;
  std::vector<HostId> watched{host};
  std::ifstream in(file);
  for (HostId one; in >> one.value;)
    if (std::ranges::contains(ids_, one)) watched.push_back(one);
  const auto before = slots_ ? read_slots(config_, watched, kSlotReadTimeout) : slots_;
  const auto still =
      before ? still_slots(before.value(), watched) : Result<std::vector<HostId>>(before.error());
  if (!still) {
    const bool verified =
        by_bmc && identities_.of(host).state == core::BmcIdentity::State::verified;
    if (watched.size() > 1 && !verified)
      return "its " + device + " reads off, but whether another host was hit cannot be seen: " +
             still.error().message;
  } else {
    if (!std::ranges::contains(still.value(), host))
      return "its " + device + " reads off, and it still writes heartbeats; check its " + address +
             " in wardom.toml";
    for (const HostId one : still.value())
      if (one != host && !reads_off(one))
        return name(one) + " fell silent when this host's " + went_off + " may be that of " +
               name(one) + ". Check both " + (by_bmc ? "addresses" : "lists") +
               " in wardom.toml; if they are right, remove " + file.string();
  }
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  return {};
}

}  // namespace wardom::fencing
