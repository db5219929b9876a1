// Brings reports to one sink, by a thread of its own: one after the other, oldest first, again and
// again until it takes them. Where this host cannot reach it, a member that can brings them there:
// one is asked at a time, over the domain's ring, so that each report arrives once.
//
// A sink that takes a report and does not say so gets it twice, with the same id.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "libha/core/model/inputs.hpp"
#include "libha/features/reports/delivery/queue.hpp"
#include "libha/features/reports/delivery/sink.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::report {

// So long a host tries to get to a sink before it asks a member to.
inline constexpr std::chrono::milliseconds kReachPatience{1000};
// Between two rounds in vain: doubled from the first to the last.
inline constexpr std::chrono::seconds kFirstPause{1};
inline constexpr std::chrono::seconds kLastPause{60};
inline constexpr std::size_t kPeersAsked = 3;          // in one round
inline constexpr int kRefusalsTaken = 3;               // then a report is given up
inline constexpr std::chrono::hours kKeptFor{7 * 24};  // the same, while its sink is away

struct CourierView {
  std::string sink;
  std::size_t waiting{0};
  std::uint64_t delivered{0};  // since this daemon started
  std::uint64_t lost{0};
  std::optional<std::chrono::milliseconds> failing{};  // for how long; none: the last one arrived
  std::string why;
  // By host: the event that the sink ignored last, and why. Until it takes a report about that
  // host, or a test.
  std::map<std::string, std::string> ignored{};
};

// What a courier needs of its daemon; any thread.
struct Hands {
  HostId self;
  std::function<void(const wire::RingMessage&)> say;
  std::function<void(core::Severity, std::string)> log;
  std::function<WallTime()> wall;
};

class Courier {
 public:
  Courier(const ReportSink& configured, std::unique_ptr<Sink> sink, std::filesystem::path folder,
          boost::asio::thread_pool& writer, Hands hands);
  ~Courier();  // waits for the request that is under way
  Courier(const Courier&) = delete;
  Courier& operator=(const Courier&) = delete;

  // These return at once. Any thread.
  void add(const Report& report);
  void on_ring(const std::vector<HostId>& daemons);
  void on_ask(const wire::ReportAsk& ask);
  void on_answer(const wire::ReportAnswer& answer);
  CourierView view() const;
  const std::string& name() const { return configured_.name; }
  bool has(const Bits128& id) const;

 private:
  using Clock = std::chrono::steady_clock;
  using Lock = std::unique_lock<std::mutex>;
  struct Asked {
    wire::ReportAsk ask;
    Clock::time_point at;
  };

  void work();
  void serve(Lock& lock);
  void bring(Lock& lock);
  Delivery bring_there(const Report& report, Lock& lock);
  Delivery try_it(const Report& report, std::chrono::milliseconds reach, Lock& lock);
  // nullopt: the peer has not got a final answer from the sink.
  std::optional<Delivery> ask(HostId peer, const Report& report, Lock& lock);
  void settle(const Report& report, const Delivery& done);
  void give_up(const Report& report, const std::string& why);
  void answer(const wire::ReportAsk& ask, bool delivered, const std::string& why) const;

  const ReportSink configured_;
  const std::unique_ptr<Sink> sink_;
  const Hands hands_;
  mutable std::mutex mutex_;
  std::condition_variable woken_;
  bool stopping_{false};
  Queue queue_;
  Clock::time_point next_{};  // no round before
  int vain_{0};               // rounds since one report arrived
  int refusals_{0};           // of the first one in the queue
  std::optional<Clock::time_point> failing_since_;
  std::string why_;
  std::uint64_t delivered_{0};
  std::uint64_t lost_{0};
  std::map<std::string, std::string> ignored_;

  std::vector<HostId> peers_;
  std::size_t next_peer_{0};
  HostId via_{kNoHost};                            // who has brought the last one there
  std::optional<Clock::time_point> out_of_reach_;  // this host could not get there then
  Ticket request_;                                 // the newest one
  std::optional<wire::ReportAnswer> answered_;
  std::deque<Asked> asked_;      // by peers
  std::deque<Bits128> brought_;  // for them, lately
  std::thread thread_;           // the last: it uses what is above
};

}  // namespace wardom::report
