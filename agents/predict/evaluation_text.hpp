// An evaluation, for people and as JSON.
#pragma once

#include <string>

#include "agents/predict/evaluation.hpp"
#include "libha/base/json/mapping.hpp"

namespace wardom::predict {

// "12.3 %"
std::string percent_text(double share);
// `present`: the model in use, on the same drives, or nullptr.
std::string evaluation_text(const Evaluation& evaluation, const Evaluation* present = nullptr);

BOOST_DESCRIBE_STRUCT(RiskBand, (), (from))
void json_keys(mapping::Keys<RiskBand>& keys);
BOOST_DESCRIBE_STRUCT(Evaluation, (), (drives, failures, bands))
void json_keys(mapping::Keys<Evaluation>& keys);

}  // namespace wardom::predict
