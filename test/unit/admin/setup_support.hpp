// Three bare hosts as setup sees them, for the tests of its questions and its plan.
#pragma once

#include <boost/json/value_from.hpp>
#include <catch2/catch.hpp>
#include <functional>
#include <string>
#include <vector>

#include "libha/admin/setup/cluster.hpp"
#include "libha/admin/setup/hosts.hpp"

namespace wardom::setup::test {

using Catch::Contains;

inline constexpr const char* kFreshUuid = "5e2f0a8c-7c1d-4a35-9d0e-0f4b8f7a1c22";
inline constexpr const char* kOtherUuid = "0b7d11aa-2222-4333-8444-555566667777";
inline constexpr const char* kDisk = "/dev/disk/by-id/wwn-1";

inline std::string node_text(const std::string& keys) { return "node {\n" + keys + "}\n"; }

inline std::string node_text(int id) {
  const auto n = std::to_string(id);
  return node_text("name: n" + n + "\nnodeid: " + n + "\nring0_addr: 192.0.2." + n +
                   "\nring1_addr: 198.51.100." + n + "\n");
}

inline std::string corosync_text(const std::string& nodes = node_text(1) + node_text(2) +
                                                            node_text(3),
                                 const std::string& quorum = "") {
  return "totem {\nversion: 2\ncluster_name: Rack_A\n}\nquorum {\nprovider: corosync_votequorum\n" +
         quorum + "}\nnodelist {\n" + nodes + "}\n";
}

inline std::string dmi_uuid_of(int id) {
  return "4c4c4544-0042-3510-8052-b4c04f33503" + std::to_string(id);
}

inline HostFacts bare_host(int id) {
  const auto n = std::to_string(id);
  return {.name = "n" + n,
          .dmi_uuid = dmi_uuid_of(id),
          .addresses = {"192.0.2." + n, "198.51.100." + n},
          .corosync_conf = corosync_text(),
          .corosync = CorosyncState::current,
          .units = {{unit::kCorosync, {true, true}}}};
}

inline Cluster bare_cluster() {
  return cluster_of(ring_of(corosync_text()).value(), {bare_host(1), bare_host(2), bare_host(3)})
      .value();
}

inline void on_each(Cluster& cluster, const std::function<void(HostFacts&)>& change) {
  for (auto& member : cluster.members) change(member.facts);
}

inline VolumeView empty_disk() {
  return {.exists = true,
          .is_device = true,
          .bytes = 1024 * 1024 * 1024,
          .identity_kind = "wwid",
          .identity = "naa.1"};
}

inline VolumeView formatted_disk(const std::string& uuid, std::uint32_t used_slots) {
  auto view = empty_disk();
  view.uuid = uuid;
  view.cluster = "rack-a";
  view.max_host_id = 16;
  view.t_f_ms = 20'000;
  view.l_late_ms = 10'000;
  view.used_slots = used_slots;
  return view;
}

// ASCII as UTF-16 with a byte-order mark and CR LF.
inline std::string as_notepad_saves(const std::string& text) {
  std::string saved = "\xff\xfe";
  for (const char c : text) {
    if (c == '\n') saved += {'\r', '\0'};
    saved += {c, '\0'};
  }
  return saved;
}

// Answers each call as the test says, and keeps them all.
class ScriptedHosts final : public Hosts {
 public:
  std::function<Result<boost::json::value>(const Call&)> answer;
  std::vector<Call> calls;

  [[nodiscard]] std::size_t count() const override { return 3; }
  std::vector<Result<boost::json::value>> call(const std::vector<Call>& round) override {
    std::vector<Result<boost::json::value>> replies;
    replies.reserve(round.size());
    for (const auto& one : round) replies.push_back(answer(calls.emplace_back(one)));
    return replies;
  }
};

template <class Reply>
Result<boost::json::value> reply_of(const Reply& reply) {
  return boost::outcome_v2::success(boost::json::value_from(reply));
}

template <class Outcome>
std::string why_not(const Outcome& outcome) {
  return outcome ? "(it was accepted)" : outcome.error().message;
}

}  // namespace wardom::setup::test
