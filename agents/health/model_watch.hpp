// The disk model, which is read again every so often, since retraining replaces its file.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agents/health/worker.hpp"
#include "libha/core/health/disk_model.hpp"
#include "libha/features/health/model/model_choice.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::collector {

std::filesystem::path site_model_file(const std::filesystem::path& state_dir);

class ModelWatch {
 public:
  // `changed` is called in the main thread when the file was first read, and with each new model.
  ModelWatch(const std::filesystem::path& state_dir, Duration interval,
             std::shared_ptr<Mailbox> main, std::function<void(const std::string& origin)> changed);

  void tick(Clock::time_point now);
  [[nodiscard]] bool has_read() const { return choice_.has_value(); }
  // The shipped one until the site's file has been read.
  [[nodiscard]] std::shared_ptr<const core::DiskModel> model() const;
  [[nodiscard]] std::optional<health::Trouble> trouble() const;

 private:
  std::filesystem::path file_;
  Duration interval_;
  std::function<void(const std::string&)> changed_;
  std::optional<health_model::ModelChoice> choice_;
  Clock::time_point due_{};
  Worker worker_;
};

}  // namespace wardom::collector
