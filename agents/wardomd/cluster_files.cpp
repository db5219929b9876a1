#include "agents/wardomd/cluster_files.hpp"

#include <utility>

#include "agents/wardomd/settings.hpp"

namespace wardom::daemon {

ClusterFiles::ClusterFiles(const Context& context)
    : context_(context),
      key_files_(context.config.cluster.key_file),
      device_files_(context.options.corosync_conf, context.self.id,
                    member_ids(context.config, context.self.domain), draw) {}

std::optional<runtime::NextKey> ClusterFiles::next_key() {
  auto found = key_files_.read();
  if (found) return found.value();
  // The present key is enough to run.
  context_.journal.write(core::Severity::error, "is not used: " + found.error().message);
  return std::nullopt;
}

runtime::KeyStore ClusterFiles::key_store() {
  const auto work = [this](std::function<Result<void>()> job) {
    boost::asio::post(key_writer_, [this, job = std::move(job)] {
      boost::asio::post(context_.io, [this, result = job()] {
        context_.loop->keys().on_stored(result, read_clocks().at);
        context_.turn();
      });
    });
  };
  return {[this] { return key_files_.read(); },
          [this, work](const runtime::NextKey& next) {
            work([this, next] { return key_files_.keep(next); });
          },
          [this, work](const wire::Secret& secret) {
            work([this, secret] { return key_files_.adopt(secret); });
          }};
}

void ClusterFiles::on_device_ask(const wire::DeviceAsk& ask) {
  constexpr std::size_t kMaxWaiting = 16;  // while the disk is slow; who asks more gets no answer
  if (devices_asked_ >= kMaxWaiting) return;
  ++devices_asked_;
  boost::asio::post(device_writer_, [this, ask] {
    boost::asio::post(context_.io, [this, ask, answer = device_files_.answer(ask)]() mutable {
      --devices_asked_;
      answer.in_force = context_.member().quorum_vote().set_up;
      const auto severity = answer.ok ? core::Severity::notice : core::Severity::error;
      if (ask.step == wire::DeviceStep::write)
        context_.loop->tell(
            {severity, "operator", context_.self.id, {}, {}, {}, device_news(ask, answer)});
      context_.loop->say(answer);
      context_.turn();
    });
  });
}

}  // namespace wardom::daemon
