// Runs one remedy in a thread of its own, and holds what goes to it and comes from it.
#pragma once

#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "libha/features/health/remedies/remedy.hpp"

namespace wardom::health {

class RemedyThread final : private RemedyContext {
 public:
  // A guidance counts for `guidance_lasts`.
  RemedyThread(std::unique_ptr<Remedy> remedy, Duration guidance_lasts);
  ~RemedyThread();
  RemedyThread(const RemedyThread&) = delete;
  RemedyThread& operator=(const RemedyThread&) = delete;
  RemedyThread(RemedyThread&&) = delete;
  RemedyThread& operator=(RemedyThread&&) = delete;

  void guide(const Guidance& guidance);
  std::vector<std::string> take_actions();
  std::vector<Trouble> troubles() const;

 private:
  void run();
  std::optional<Heard> heard() const override;
  Instant now() const override;
  WallTime wall_time() const override;
  const std::atomic<bool>& stopping() const override { return stopping_; }
  void add_action(std::string sentence) override;
  void set_troubles(std::vector<Trouble> troubles) override;

  std::unique_ptr<Remedy> remedy_;
  Duration guidance_lasts_;
  std::atomic<bool> stopping_{false};
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable wake_;
  std::optional<Heard> heard_;
  bool news_{false};
  std::vector<std::string> actions_;
  std::vector<Trouble> troubles_;
  std::thread thread_;
};

}  // namespace wardom::health
