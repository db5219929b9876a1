#include "libha/admin/push/key_check.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

namespace wardom::push {
namespace {

// The first of those whose wardomd uses the domain's key; nullptr: none tells its key.
PushedHost* holder_of_key(const std::vector<PushedHost*>& hosts) {
  const auto users_of_its_key = [&](const PushedHost* one) {
    return std::ranges::count_if(hosts, [key = one->plan.keys.in_use](const PushedHost* other) {
      return key != 0 && other->plan.keys.in_use == key;
    });
  };
  const auto most = std::ranges::max_element(hosts, {}, users_of_its_key);
  return most == hosts.end() || (*most)->plan.keys.in_use == 0 ? nullptr : *most;
}

bool will_have(const KeyFacts& keys, std::uint64_t key) {
  if (keys.in_use != 0) return keys.in_use == key;
  return keys.own == 0 ? keys.brought == key : keys.own == key || keys.next == key;
}

std::string key_refusal(const KeyFacts& keys, const PushedHost* holder) {
  if (holder == nullptr)
    return keys.path +
           " is another key than the pushing host's, and no wardomd of this host's domain tells "
           "which is right; start one, or remove this key if it is the wrong one, and the push "
           "brings the other";
  const auto& name = holder->config->name;
  if (keys.in_use != 0)
    return "wardomd uses another key than on " + name + ", so the two are cut off from each " +
           "other; copy the right " + keys.path + " to the other host, and restart wardomd there";
  if (keys.own == 0)
    return "it would get the pushing host's key, which wardomd on " + name +
           " does not use; push from " + name + ", or copy its " + keys.path + " to this host";
  return keys.path + " is another key than wardomd on " + name +
         " uses, which would cut this host off; remove it and push from " + name +
         ", or copy that host's key here";
}

}  // namespace

void judge_keys(const std::vector<PushedHost*>& hosts) {
  auto* holder = holder_of_key(hosts);
  for (auto* host : hosts) {
    const auto& keys = host->plan.keys;
    if (keys.brought == 0) continue;  // its examination has not come so far
    if (will_have(keys, holder == nullptr ? keys.brought : holder->plan.keys.in_use)) continue;
    host->plan.refusals.push_back(key_refusal(keys, holder));
    host->state = HostState::pending;
  }
  if (holder != nullptr && holder->plan.keys.in_use != holder->plan.keys.brought)
    holder->plan.notes.emplace_back(
        "its domain uses another key than the pushing host has; see \"Change the key\" in "
        "operations.md");
}

}  // namespace wardom::push
