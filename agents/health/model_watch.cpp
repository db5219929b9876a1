#include "agents/health/model_watch.hpp"

#include <utility>

namespace wardom::collector {

std::filesystem::path site_model_file(const std::filesystem::path& state_dir) {
  return state_dir / std::filesystem::path(health_model::kSiteModelFile).filename();
}

ModelWatch::ModelWatch(const std::filesystem::path& state_dir, Duration interval,
                       std::shared_ptr<Mailbox> main,
                       std::function<void(const std::string&)> changed)
    : file_(site_model_file(state_dir)),
      interval_(interval),
      changed_(std::move(changed)),
      worker_("model", std::move(main)) {}

void ModelWatch::tick(Clock::time_point now) {
  if (now < due_ || worker_.busy()) return;
  due_ = now + interval_;
  worker_.run(
      [file = file_, before = choice_] {
        auto choice = before ? *before : health_model::ModelChoice(file);
        const bool is_new = !before || choice.refresh();
        return std::pair{std::move(choice), is_new};
      },
      [this](std::pair<health_model::ModelChoice, bool> read) {
        choice_ = std::move(read.first);
        if (read.second) changed_(choice_->origin());
      });
}

std::shared_ptr<const core::DiskModel> ModelWatch::model() const {
  if (choice_) return choice_->model();
  return std::make_shared<core::DiskModel>(health_model::shipped_model().model);
}

std::optional<health::Trouble> ModelWatch::trouble() const {
  if (!choice_ || choice_->problem().empty()) return std::nullopt;
  return health::Trouble{choice_->problem(), "remove the file, or train the model again", true};
}

}  // namespace wardom::collector
