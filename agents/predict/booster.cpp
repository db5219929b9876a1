#include "agents/predict/booster.hpp"

#include <dlfcn.h>

#include <boost/json.hpp>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <limits>
#include <memory>
#include <stdexcept>

#include "agents/predict/xgboost_api.hpp"

namespace wardom::predict {
namespace {

void* xgboost_library() {
  static void* const kLibrary = []() -> void* {
    if (const char* named = std::getenv("WARDOM_XGBOOST")) return ::dlopen(named, RTLD_NOW);
    for (const char* name : {"libxgboost.so.0", "libxgboost.so"})
      if (void* library = ::dlopen(name, RTLD_NOW)) return library;
    return nullptr;
  }();
  return kLibrary;
}

template <class Function>
Function* xgboost_function(const char* name) {
  void* found = ::dlsym(xgboost_library(), name);
  if (found == nullptr) throw std::runtime_error(std::string("it has no function ") + name);
  return reinterpret_cast<Function*>(found);
}
#define WARDOM_XGBOOST(name) xgboost_function<xgboost_api::name>(#name)

void check_xgboost(int status) {
  if (status == 0) return;
  const std::string said = WARDOM_XGBOOST(XGBGetLastError)();
  throw std::runtime_error(said.substr(0, said.find('\n')));  // a stack trace follows
}

using XgboostHandle = std::unique_ptr<void, int (*)(void*)>;

XgboostHandle matrix_of(const Examples& examples) {
  static_assert(sizeof(core::DiskFeatures) == core::kDiskFeatureCount * sizeof(float));
  const auto rows = examples.features.size();
  xgboost_api::Handle made = nullptr;
  check_xgboost(WARDOM_XGBOOST(XGDMatrixCreateFromMat)(
      reinterpret_cast<const float*>(examples.features.data()), rows, core::kDiskFeatureCount,
      std::numeric_limits<float>::quiet_NaN(), &made));
  XgboostHandle matrix(made, WARDOM_XGBOOST(XGDMatrixFree));
  const auto set = WARDOM_XGBOOST(XGDMatrixSetFloatInfo);
  check_xgboost(set(made, "label", examples.labels.data(), rows));
  check_xgboost(set(made, "weight", examples.weights.data(), rows));
  check_xgboost(set(made, "base_margin", examples.margins.data(), rows));
  return matrix;
}

// `tree` is in the JSON form of XGBoost's model files.
void append_tree(const boost::json::value& tree, core::DiskModel& model) {
  constexpr double kLeafUnits = 1e4;  // keeps the model file short
  const std::size_t root = model.nodes.size();
  model.roots.push_back(static_cast<std::uint32_t>(root));
  std::vector<std::int64_t> order{0};
  for (std::size_t i = 0; i < order.size(); ++i) {
    const auto field = [&, id = order[i]](const char* name) { return tree.at(name).at(id); };
    const auto value = field("split_conditions").to_number<double>();
    if (field("left_children").as_int64() < 0) {
      model.nodes.push_back({static_cast<float>(std::round(value * kLeafUnits) / kLeafUnits)});
      continue;
    }
    model.nodes.push_back({static_cast<float>(value),
                           static_cast<std::uint32_t>(root + order.size()),
                           field("split_indices").to_number<std::uint16_t>(),
                           field("default_left").to_number<int>() != 0});
    order.insert(order.end(),
                 {field("left_children").as_int64(), field("right_children").as_int64()});
  }
}

void append_trees(xgboost_api::Handle booster, core::DiskModel& model) {
  xgboost_api::Size size = 0;
  const char* text = nullptr;
  check_xgboost(
      WARDOM_XGBOOST(XGBoosterSaveModelToBuffer)(booster, R"({"format":"json"})", &size, &text));
  const auto saved = boost::json::parse({text, size});
  for (const auto& tree :
       saved.at("learner").at("gradient_booster").at("model").at("trees").as_array())
    append_tree(tree, model);
}

}  // namespace

Result<void> load_booster() {
  if (xgboost_library() != nullptr) return success();
  return failure(
      "training needs the library libxgboost, which cannot be loaded; install XGBoost 1.7 or "
      "later (Debian: `apt install libxgboost0`), or give the library's path in WARDOM_XGBOOST");
}

Result<void> boost_trees(const Examples& examples, const BoostParameters& parameters, int trees,
                         const std::function<void(int)>& tree_done, core::DiskModel& model) {
  if (auto loaded = load_booster(); !loaded) return loaded;
  try {
    const XgboostHandle matrix = matrix_of(examples);
    void* const data = matrix.get();
    xgboost_api::Handle made = nullptr;
    check_xgboost(WARDOM_XGBOOST(XGBoosterCreate)(&data, 1, &made));
    const XgboostHandle booster(made, WARDOM_XGBOOST(XGBoosterFree));
    BoostParameters all{{"nthread", "1"}, {"seed", "1"}, {"tree_method", "hist"}};
    all.insert(all.end(), parameters.begin(), parameters.end());
    for (const auto& [name, value] : all)
      check_xgboost(WARDOM_XGBOOST(XGBoosterSetParam)(made, name.c_str(), value.c_str()));
    for (int tree = 0; tree < trees; ++tree) {
      check_xgboost(WARDOM_XGBOOST(XGBoosterUpdateOneIter)(made, tree, data));
      tree_done(tree + 1);
    }
    append_trees(made, model);
    return success();
  } catch (const std::exception& error) {
    return failure(std::string("libxgboost has failed: ") + error.what() +
                   "; Wardom needs its version 1.7 or later");
  }
}

}  // namespace wardom::predict
