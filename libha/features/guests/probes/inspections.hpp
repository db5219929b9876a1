// Runs checks of definitions (libha/features/guests/needs/inspection.hpp) beside the loop, whose
// thread calls and gets the answers.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <utility>

#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::daemon {

class Inspections {
 public:
  using Done = std::function<void(Result<needs::Report>)>;

  Inspections(boost::asio::io_context& io, needs::Site site) : io_(io), site_(std::move(site)) {}

  void run(needs::Subject subject, Done done) {
    ++waiting_;
    boost::asio::post(pool_, [this, subject = std::move(subject),
                              done = std::move(done)]() mutable {
      auto report = needs::inspect(site_, subject);
      boost::asio::post(io_, [this, done = std::move(done), report = std::move(report)]() mutable {
        --waiting_;
        done(std::move(report));
      });
    });
  }
  std::size_t waiting() const { return waiting_; }

 private:
  boost::asio::io_context& io_;
  const needs::Site site_;
  std::size_t waiting_{0};
  boost::asio::thread_pool pool_{2};  // the last: its work uses what is above
};

}  // namespace wardom::daemon
