// An evaluation, for people and as JSON.
#pragma once

#include <boost/json.hpp>
#include <string>

#include "agents/predict/evaluation.hpp"

namespace wardom::predict {

// "12.3 %"
std::string percent_text(double share);
// `present`: the model in use, on the same drives, or nullptr.
std::string evaluation_text(const Evaluation& evaluation, const Evaluation* present = nullptr);
boost::json::object evaluation_json(const Evaluation& evaluation);

}  // namespace wardom::predict
