// A host's audit trail in a temporary folder.
#pragma once

#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/json/lookup.hpp"
#include "libha/features/audit/trail/chain.hpp"
#include "libha/features/audit/trail/copies.hpp"
#include "libha/features/audit/trail/own_chain.hpp"
#include "libha/features/audit/trail/verify.hpp"

namespace wardom::audit {

using Texts = std::vector<std::string>;

inline constexpr std::int64_t kTrailStartMs = 1'800'000'000'000;
inline const wire::Key kTestClusterKey{{1}};

inline Texts file_lines(const std::filesystem::path& path) {
  Texts lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

inline void put_lines(const std::filesystem::path& path, const Texts& lines) {
  std::ofstream file(path);
  for (const auto& line : lines) file << line << '\n';
}

struct TestTrail {
  explicit TestTrail(std::string host = "n1") : owner{std::move(host), "11111111"} {}
  TestTrail(const TestTrail&) = delete;
  TestTrail& operator=(const TestTrail&) = delete;
  ~TestTrail() { std::filesystem::remove_all(root); }

  // Entries about the guests g1, g2 and so on, `step_ms` apart.
  void add(int count, std::int64_t step_ms = 1000) {
    std::vector<Pending> entries;
    for (int i = 0; i < count; ++i) {
      now += step_ms;
      entries.push_back(
          {{.action = "act", .subject = "g" + std::to_string(++added), .unix_ms = now}});
    }
    add(entries);
  }

  void add(const std::vector<Pending>& entries) const {
    const auto appended = append_own(folder, owner, entries);
    REQUIRE(appended.error.empty());
    REQUIRE(appended.taken == entries.size());
  }

  Chain own() const { return Chain::open(folder, folder.own().value()).value(); }
  std::filesystem::path file(std::size_t index = 0) const {
    return own().segments().at(index).path;
  }
  std::filesystem::path head_file() const { return folder.path_of(own().name()) / "head"; }

  // Fetches that host's chain for as long as its copy grows.
  Standing copy(const TestTrail& source, const ChainName& name, bool over_gaps = false) const {
    while (true) {
      const auto before = last_seq_of(folder, name);
      const auto sent = batch_after(source.folder, name, before, kFetchBytes, kTestClusterKey);
      const auto text = serialize(mapping::write(as_sent(sent.value())));
      const auto batch = batch_from(mapping::parse<api::AuditBatch>(text).value());
      const auto standing = accept(folder, batch.value(), {&kTestClusterKey, 1}, over_gaps).value();
      if (standing != Standing::behind || last_seq_of(folder, name) == before) return standing;
    }
  }
  Standing copy(const TestTrail& source) const { return copy(source, source.own().name()); }

  Witness witness() const { return {owner.host, heads_of(folder)}; }

  // "changed 000000000001.jsonl:3"; a harmless one has "(", ")" around it.
  Texts findings(const std::vector<Witness>& witnesses = {}) const {
    const boost::json::value result = mapping::write(verify(folder, witnesses));
    Texts texts;
    bool tampered = false;
    for (const auto& one : result.at("findings").as_array()) {
      auto text = json_lookup::text_at(one, "/what");
      if (!one.at("line").is_null())
        text += " " +
                std::filesystem::path(json_lookup::text_at(one, "/file")).filename().native() +
                ":" + serialize(one.at("line"));
      tampered = tampered || one.at("tampering").as_bool();
      texts.push_back(one.at("tampering").as_bool() ? text : "(" + text + ")");
    }
    CHECK(result.at("intact").as_bool() == !tampered);
    return texts;
  }

  std::string root{std::filesystem::temp_directory_path() / "wardom-audit-XXXXXX"};
  Folder folder{std::string(::mkdtemp(root.data())) + "/audit"};
  Owner owner;
  std::int64_t now{kTrailStartMs};
  int added{0};
};

}  // namespace wardom::audit
