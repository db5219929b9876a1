#include "agents/predict/evaluation_text.hpp"

#include <array>
#include <cmath>
#include <cstdio>
#include <utility>
#include <vector>

#include "libha/base/text/table.hpp"

namespace wardom::predict {
namespace {

std::string formatted_number(const char* format, double number) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), format, number);
  return text.data();
}

TextCell percent_cell(double share) { return {percent_text(share), Colour::none, true}; }

double rounded_share(double share) { return std::round(share * 1e4) / 1e4; }

boost::json::object caught_json(const Caught& caught) {
  boost::json::object object;
  for (std::size_t i = 0; i < caught.size(); ++i)
    object[formatted_number("%g", kFlaggedShares[i])] = rounded_share(caught[i]);
  return object;
}

}  // namespace

std::string percent_text(double share) { return formatted_number("%.1f %%", 100 * share); }

std::string evaluation_text(const Evaluation& evaluation, const Evaluation* present) {
  std::vector<std::string> titles{"FAILURES CAUGHT, WITH DRIVE TIME FLAGGED"};
  for (const double share : kFlaggedShares)
    titles.push_back(formatted_number("%g %%", 100 * share));
  TextTable caught(std::move(titles));
  const auto add = [&](const char* name, const Caught& shares) {
    std::vector<TextCell> row{{name}};
    for (const double share : shares) row.push_back(percent_cell(share));
    caught.add(std::move(row));
  };
  add(present != nullptr ? "new model" : "model", evaluation.model);
  if (present != nullptr) add("present model", present->model);
  add("count of SMART 5/187/197/198 above 0", evaluation.plain_rule);

  TextTable bands({"RISK FROM", "DRIVE TIME", "PREDICTED", "FAILED WITHIN 30 DAYS"});
  for (const auto& band : evaluation.bands)
    bands.add({percent_cell(band.from), percent_cell(band.share_of_time),
               percent_cell(band.predicted), percent_cell(band.observed)});
  const Paint paint(stdout_takes_colours());
  return caught.print(paint) + "\n" + bands.print(paint);
}

void json_keys(mapping::Keys<RiskBand>& keys) {
  keys.rename(&RiskBand::from, "risk_from")
      .derive("share_of_time", [](const RiskBand& of) { return rounded_share(of.share_of_time); })
      .derive("predicted", [](const RiskBand& of) { return rounded_share(of.predicted); })
      .derive("observed", [](const RiskBand& of) { return rounded_share(of.observed); });
}

void json_keys(mapping::Keys<Evaluation>& keys) {
  keys.rename(&Evaluation::bands, "calibration")
      .derive_before(&Evaluation::bands, "caught_at",
                     [](const Evaluation& of) { return caught_json(of.model); })
      .derive_before(&Evaluation::bands, "plain_rule_caught_at",
                     [](const Evaluation& of) { return caught_json(of.plain_rule); });
}

}  // namespace wardom::predict
