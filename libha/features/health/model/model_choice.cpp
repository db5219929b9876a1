#include "libha/features/health/model/model_choice.hpp"

#include <system_error>
#include <utility>

namespace wardom::health_model {

ModelChoice::ModelChoice(std::filesystem::path site_file)
    : site_file_(std::move(site_file)), file_(std::make_shared<ModelFile>(shipped_model())) {
  refresh();
}

bool ModelChoice::refresh() {
  std::error_code error;
  const bool absent = !std::filesystem::exists(site_file_, error) && !error;
  auto found = absent ? Result<ModelFile>(shipped_model()) : read_model(site_file_);
  if (!found) {
    problem_ = found.error().message + ". Until then the " + (shipped_ ? "shipped" : "last good") +
               " model is used";
    return false;
  }
  problem_.clear();
  shipped_ = absent;
  if (found.value() == *file_) return false;
  file_ = std::make_shared<ModelFile>(std::move(found).value());
  return true;
}

}  // namespace wardom::health_model
