#include "libha/control/user_server.hpp"

#include <fcntl.h>

#include <algorithm>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json.hpp>
#include <ctime>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "libha/api/envelope.hpp"
#include "libha/api/error_reply.hpp"
#include "libha/base/proc/thread_priority.hpp"
#include "libha/control/refusal_tally.hpp"
#include "libha/control/request_line.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/control/single_answer.hpp"
#include "libha/control/user_connection.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::control {
namespace {

namespace asio = boost::asio;
namespace json = boost::json;
using boost::system::error_code;
using std::chrono::nanoseconds;
using LocalStream = asio::local::stream_protocol;

// Refused connections whose clients are given the time to finish writing.
constexpr std::size_t kMaxLingering = 64;

// Of parsing what other hosts reply.
constexpr nanoseconds kRingByteCost{50};

// What an answer costs beyond its handler's time. One that comes later has caused traffic on the
// ring or work in other threads, and is put together on the loop's thread.
nanoseconds cost_of_answer(std::size_t bytes, bool came_later) {
  constexpr std::chrono::milliseconds kForComingLater{5};
  constexpr nanoseconds kByteComingLater{250};
  constexpr nanoseconds kByte{15};
  const auto count = static_cast<nanoseconds::rep>(bytes);
  return came_later ? kForComingLater + count * kByteComingLater : count * kByte;
}

// Unlike the time that has passed, this does not blame a user for a busy machine.
nanoseconds thread_time() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds{time.tv_sec} + nanoseconds{time.tv_nsec};
}

SteadyTime steady_now() { return std::chrono::steady_clock::now(); }

json::value rate_refusal(const Caller& caller, const UserLimiter::Excess& excess) {
  return reply_refused(Refused::rate, caller.user + " " + excess.what + "; try again",
                       excess.retry_after);
}

}  // namespace

class UserServer::Impl {
 public:
  Impl(asio::io_context& loop, const proc::Descriptor& listening, UserAccess access, Hands hands)
      : loop_(loop),
        access_(std::move(access)),
        hands_(std::move(hands)),
        acceptor_(io_, LocalStream(), ::fcntl(listening.get(), F_DUPFD_CLOEXEC, 0)),
        identities_(io_, access_.groups, access_.names),
        limiter_(access_.limits) {
    accept();
    thread_ = std::thread([this] {
      proc::run_in_background("users");
      io_.run();
    });
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  // NOLINTNEXTLINE(bugprone-exception-escape): only without memory
  ~Impl() {
    mailbox_->close();
    io_.stop();
    thread_.join();
    for (auto& count : tally_.flush()) unreported_.push_back(std::move(count));
    tell_unreported();
  }

 private:
  struct Client {
    std::shared_ptr<UserConnection> connection;
    Caller caller;
    bool role_certain{true};

    [[nodiscard]] UserLimiter::Account account() const {
      return caller.role == Role::none ? UserLimiter::kWithoutRole : caller.uid;
    }
  };
  // From its place in the queue to its answer.
  struct Pending {
    Client client;
    json::object request;
    std::size_t request_bytes{0};
    RequestTerms terms;
  };

  // The work is dropped if this server is gone by then.
  template <class Work>
  void on_loop(Work work) {
    asio::post(loop_, [mailbox = mailbox_, work = std::move(work)]() mutable {
      if (!mailbox->closed()) work();
    });
  }

  // ---- connections

  // NOLINTBEGIN(misc-no-recursion): each call only starts a wait
  void accept() {
    acceptor_.async_accept([this](error_code failed, LocalStream::socket socket) {
      if (!failed) {
        identify(std::move(socket));
        return accept();
      }
      // Such as for want of descriptors; the connection stays in the listen queue.
      accept_timer_.expires_after(std::chrono::milliseconds{20});
      accept_timer_.async_wait([this](error_code) { accept(); });
    });
  }
  // NOLINTEND(misc-no-recursion)

  void identify(LocalStream::socket socket) {
    auto credentials = credentials_of(socket.native_handle());
    if (!credentials) return;
    if (const auto uid = credentials->uid; std::ranges::count(access_.as_root, uid) > 0)
      return on_loop([this, uid, connection = proc::Descriptor(socket.release())]() mutable {
        hands_.serve_root(std::move(connection), uid);
      });
    identities_.identify(
        std::move(*credentials),
        [this, connection = std::make_shared<UserConnection>(std::move(socket))](
            const Caller& caller, bool certain) { admit({connection, caller, certain}); });
  }

  void admit(const Client& client) {
    auto& connection = *client.connection;
    if (const auto excess = limiter_.connect(client.account(), steady_now())) {
      const auto reply = rate_refusal(client.caller, *excess);
      tally(client.caller, reply, {});
      if (lingering_ >= kMaxLingering)
        return connection.reply_at_once(json::serialize(reply) + "\n");
      ++lingering_;
      connection.on_close([this] { --lingering_; });
      send(client, reply);
      return;
    }
    connection.on_close([this, account = client.account()] { limiter_.disconnect(account); });
    connection.read_line(
        kMaxUserRequestBytes, access_.timeouts.read,
        [this, client](UserConnection::Read read, std::string_view line) {
          switch (read) {
            case UserConnection::Read::line:
              return take_request(client, line);
            case UserConnection::Read::nothing:
              return client.connection->close();
            case UserConnection::Read::too_long:
              return refuse(client, oversized_user_request());
            case UserConnection::Read::unfinished:
              break;
          }
          refuse(client, reply_refused(Refused::malformed,
                                       "the request is not one whole line, sent within " +
                                           std::to_string(access_.timeouts.read.count()) + " ms"));
        });
  }

  std::size_t send(const Client& client, const json::value& reply) const {
    auto text = reply_line(reply);
    const auto bytes = text.size();
    client.connection->reply(std::move(text), access_.timeouts.write);
    return bytes;
  }

  // ---- refusals

  void refuse(const Client& client, const json::value& reply, json::object request = {}) {
    tally(client.caller, reply, std::move(request));
    send(client, reply);
  }

  void tally(const Caller& caller, const json::value& reply, json::object request) {
    const auto reason = refusal_in(reply);
    if (!reason || !access_.on_refusal) return;
    const bool was_empty = tally_.empty();
    if (auto single = tally_.add({caller, *reason, std::move(request), api::error_in(reply).error},
                                 steady_now()))
      report(std::move(*single));
    if (was_empty) report_counts_later();
  }

  void report(Refusal refusal) {
    const std::scoped_lock lock(unreported_mutex_);
    unreported_.push_back(std::move(refusal));
    on_loop([this] { tell_unreported(); });
  }

  // On the loop's thread.
  void tell_unreported() {
    std::unique_lock lock(unreported_mutex_);
    const auto refusals = std::exchange(unreported_, {});
    lock.unlock();
    for (const auto& refusal : refusals) access_.on_refusal(refusal);
  }

  // NOLINTBEGIN(misc-no-recursion): each call only starts a wait
  void report_counts_later() {
    tally_timer_.expires_after(std::chrono::seconds{1});
    tally_timer_.async_wait([this](error_code cancelled) {
      if (cancelled) return;
      for (auto& count : tally_.due(steady_now())) report(std::move(count));
      if (!tally_.empty()) report_counts_later();
    });
  }

  // ---- requests

  void take_request(const Client& client, std::string_view line) {
    auto read = read_user_request(line);
    if (read.rejection) return refuse(client, *read.rejection);
    auto terms = access_.terms(client.caller, read.request);
    if (terms.refusal && !client.role_certain && refusal_in(*terms.refusal) == Refused::role)
      terms.refusal = reply_refused(
          Refused::role,
          api::error_in(*terms.refusal).error +
              ". The name service (NSS) has not told wardomd all groups of [access] yet");
    if (terms.refusal) return refuse(client, *terms.refusal, std::move(read.request));
    const auto id = ++last_id_;
    limiter_.enqueue(
        {id, client.account(), api::envelope_of(read.request).do_, terms.at_once, terms.needs});
    pending_.emplace(id, Pending{client, std::move(read.request), line.size(), std::move(terms)});
    client.connection->after(access_.timeouts.queue,
                             [this, id] { turn_away(id, limiter_.withdraw(id, steady_now())); });
    run_next();
  }

  void turn_away(std::uint64_t id, const UserLimiter::Excess& excess) {
    auto pending = std::move(pending_.extract(id).mapped());
    refuse(pending.client, rate_refusal(pending.client.caller, excess), std::move(pending.request));
  }

  // One at a time, so that the loop's own work never waits behind more than one.
  void run_next() {
    while (!loop_is_busy_) {
      const auto turn = limiter_.next(steady_now());
      if (!turn) break;
      if (turn->excess)
        turn_away(turn->job.id, *turn->excess);
      else
        run(turn->job);
    }
    const auto pause = limiter_.pause(steady_now());
    if (loop_is_busy_ || !limiter_.has_queue()) return;
    // Zero: those that are left wait for answers or allowances, unless the pause has ended just
    // now.
    pause_timer_.expires_after(pause.count() > 0 ? pause : std::chrono::milliseconds{250});
    pause_timer_.async_wait([this](error_code cancelled) {
      if (!cancelled) run_next();
    });
  }

  void run(const UserLimiter::Job& job) {
    auto& pending = pending_.at(job.id);
    std::chrono::milliseconds time = std::chrono::seconds{kRequestPatienceSeconds};
    if (pending.terms.may_wait) time = std::max(time, time_asked_by(pending.request));
    pending.client.connection->after(time, [this, client = pending.client] {
      send(client, reply_error(kFailed,
                               "wardomd has no answer in time; it may still carry the command "
                               "out: see `wardomctl status`"));
    });
    limiter_.charge(job.account, pending.terms.surcharge, steady_now());
    sign_request(pending.request, pending.client.caller);
    loop_is_busy_ = true;
    on_loop([this, job, request = std::move(pending.request)] { handle(job, request); });
  }

  // On the loop's thread.
  void handle(const UserLimiter::Job& job, const json::object& request) {
    const auto began = thread_time();
    const auto returned = std::make_shared<bool>(false);
    serve_guarded(
        hands_.handle, request, [this, job, returned, mailbox = mailbox_](json::value reply) {
          mailbox->post([this, job, later = *returned, reply = std::move(reply)]() mutable {
            take_answer(job, std::move(reply), later);
          });
        });
    *returned = true;
    mailbox_->post([this, account = job.account, cost = thread_time() - began] {
      limiter_.charge(account, cost, steady_now());
      loop_is_busy_ = false;
      run_next();
    });
  }

  void take_answer(const UserLimiter::Job& job, json::value reply, bool came_later) {
    const auto pending = std::move(pending_.extract(job.id).mapped());
    tally(pending.client.caller, reply, api::with_envelope({}, {.do_ = job.command}));
    const auto ring_bytes = take_ring_bytes(reply);
    const bool serialized = reply.is_object() && reply.get_object().contains(kSerializedResult);
    access_.redact(reply);
    const auto bytes = send(pending.client, reply) + pending.request_bytes;
    limiter_.finish(job);
    limiter_.charge(job.account,
                    cost_of_answer(bytes, came_later && !serialized) +
                        static_cast<nanoseconds::rep>(ring_bytes) * kRingByteCost,
                    steady_now());
    limiter_.charge_ring(job.account, ring_bytes, steady_now());
    run_next();
  }
  // NOLINTEND(misc-no-recursion)

  asio::io_context& loop_;
  const UserAccess access_;
  const Hands hands_;
  asio::io_context io_{1};
  std::shared_ptr<Mailbox> mailbox_{std::make_shared<Mailbox>(io_)};
  LocalStream::acceptor acceptor_;
  asio::steady_timer accept_timer_{io_};
  asio::steady_timer pause_timer_{io_};
  asio::steady_timer tally_timer_{io_};
  Identities identities_;
  UserLimiter limiter_;
  RefusalTally tally_;
  std::mutex unreported_mutex_;
  std::vector<Refusal> unreported_;  // on their way to the loop's thread
  std::map<std::uint64_t, Pending> pending_;
  std::uint64_t last_id_{0};
  std::size_t lingering_{0};
  bool loop_is_busy_{false};  // with a request from here
  std::thread thread_;
};

UserServer::UserServer(asio::io_context& loop, const proc::Descriptor& listening, UserAccess access,
                       Hands hands)
    : impl_(std::make_unique<Impl>(loop, listening, std::move(access), std::move(hands))) {}

UserServer::~UserServer() = default;

}  // namespace wardom::control
