// Posts work to an io_context from threads that may outlive it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <mutex>
#include <utility>

namespace wardom::control {

class Mailbox {
 public:
  explicit Mailbox(boost::asio::io_context& io) : io_(&io) {}

  // Dropped once the mailbox is closed.
  template <class Work>
  void post(Work work) {
    const std::scoped_lock lock(mutex_);
    if (io_ != nullptr) boost::asio::post(*io_, std::move(work));
  }
  void close() {
    const std::scoped_lock lock(mutex_);
    io_ = nullptr;
  }
  [[nodiscard]] bool closed() {
    const std::scoped_lock lock(mutex_);
    return io_ == nullptr;
  }

 private:
  std::mutex mutex_;
  boost::asio::io_context* io_;
};

}  // namespace wardom::control
