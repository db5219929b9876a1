// Which disk model a host goes by: the site's, if it has one, else the shipped one.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "libha/core/health/disk_model.hpp"
#include "libha/features/health/model/model_file.hpp"

namespace wardom::health_model {

inline constexpr const char* kSiteModelFile = "/var/lib/wardom/health/disk.model";

class ModelChoice {
 public:
  // Reads the site's file, which need not exist.
  explicit ModelChoice(std::filesystem::path site_file = kSiteModelFile);

  // Reads it again; blocks. True: model() is another one now. If the file is refused, the last good
  // model stays; if it was removed, the shipped one returns.
  bool refresh();

  // Never nullptr.
  std::shared_ptr<const core::DiskModel> model() const { return {file_, &file_->model}; }
  const ModelFile& file() const { return *file_; }
  // "shipped", or the path of the site's file.
  std::string origin() const { return shipped_ ? "shipped" : site_file_.string(); }
  // Why the site's file was refused, and what is used instead; empty: it was not.
  const std::string& problem() const { return problem_; }

 private:
  std::filesystem::path site_file_;
  std::shared_ptr<const ModelFile> file_;
  bool shipped_{true};
  std::string problem_;
};

}  // namespace wardom::health_model
