// wardom-predict score-disks: a risk for each reading.
#include <array>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <chrono>
#include <deque>
#include <memory>
#include <string>

#include "agents/predict/command_inputs.hpp"
#include "agents/predict/disk_commands.hpp"
#include "agents/predict/drive_table.hpp"
#include "libha/base/json/mapping.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/health/disk_model.hpp"

namespace wardom::predict {
namespace {

struct ScoreOptions {
  std::string table{"-"};
  std::string model{};
  bool as_json{false};
};

struct Scores {
  std::int64_t within_s{std::chrono::seconds{core::kDiskHorizon}.count()};
  std::vector<double> risks{};
};
BOOST_DESCRIBE_STRUCT(Scores, (), (within_s, risks))

int score_disks(const ScoreOptions& options) {
  const auto chosen = chosen_model(options.model);
  if (!chosen) return fail(kUsage, chosen.error().message);
  const auto table = read_table_text(options.table);
  if (!table) return fail(kUsage, table.error().message);

  std::deque<core::DiskTrack> tracks;
  std::string risks;
  const auto read = for_each_reading(table.value(), [&](std::size_t drive, const auto& reading) {
    if (drive == tracks.size()) tracks.emplace_back();
    tracks[drive].add(reading);
    const double risk = core::disk_risk(chosen.value().file.model, tracks[drive].features());
    std::array<char, 32> text{};
    risks.append(text.data(),
                 std::to_chars(text.begin(), text.end(), static_cast<float>(risk)).ptr);
    risks += options.as_json ? ',' : '\n';
  });
  if (!read) return fail(kUsage, read.error().message);
  if (!options.as_json) return print_result(risks);
  if (!risks.empty()) risks.pop_back();
  // The risks go in as text, with the digits that they have without --json.
  auto scores = boost::json::serialize(mapping::write(Scores{})) + "\n";
  return print_result(scores.insert(scores.rfind(']'), risks));
}

}  // namespace

Command add_score_disks_command(CLI::App& app) {
  auto options = std::make_shared<ScoreOptions>();
  auto* command = app.add_subcommand(
      "score-disks", "Print the risk of a failure within 30 days for each reading of a hard disk");
  command->add_option("FILE", options->table,
                      "Readings in CSV (serial_number,hours,smart_5,...), each drive's oldest "
                      "first. Default: standard input");
  add_model_option(*command, options->model);
  command->add_flag("--json", options->as_json, "Print JSON");
  return {command, [options] { return score_disks(*options); }};
}

}  // namespace wardom::predict
