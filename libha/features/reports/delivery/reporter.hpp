// All sinks of wardom.toml, each with its courier. Every call returns at once; any thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <filesystem>
#include <memory>
#include <vector>

#include "libha/features/reports/delivery/courier.hpp"

namespace wardom::report {

// While so many reports wait for a sink it gets no routine ones, which would delay or crowd out the
// report of a failure.
inline constexpr std::size_t kMaxQueuedBeforeRoutine = 100;

class Reporter {
 public:
  // What an earlier daemon has left in `folder` is brought to its sinks.
  Reporter(const std::vector<ReportSink>& sinks, const std::filesystem::path& folder,
           const Hands& hands);
  ~Reporter();

  // To every sink that wants such events.
  void add(const Report& report);
  void on_ring(const std::vector<HostId>& daemons);
  void on_ask(const wire::ReportAsk& ask);
  void on_answer(const wire::ReportAnswer& answer);
  std::vector<CourierView> views() const;
  // The sinks to which it is still to be brought.
  std::vector<std::string> waits_for(const Bits128& id) const;
  // Until what was added is in files, or so long.
  void flush(std::chrono::milliseconds patience);

 private:
  std::vector<ReportSink> sinks_;
  Hands hands_;
  boost::asio::thread_pool writer_{1};
  std::vector<std::unique_ptr<Courier>> couriers_;  // as sinks_
};

}  // namespace wardom::report
