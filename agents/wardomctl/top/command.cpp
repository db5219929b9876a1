#include "agents/wardomctl/top/command.hpp"

#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <utility>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/top/picture.hpp"
#include "agents/wardomctl/top/screen.hpp"

namespace wardom::ctl {
namespace top {
namespace {

constexpr std::chrono::milliseconds kPollInterval{500};
constexpr std::chrono::milliseconds kKeyTimeout{50};
// For so long a view can be shown that is no longer current.
constexpr std::chrono::seconds kAnswerTimeout{2};

// The domain as wardomd last told it. It asks on another thread, so that keys work meanwhile.
class Feed {
 public:
  Feed(std::string socket, control::Answer first) : socket_(std::move(socket)) {
    take(std::move(first));
  }

  // Whether there is a new answer.
  bool poll() {
    const auto now = std::chrono::steady_clock::now();
    if (!pending_.valid() && now >= due_) {
      due_ = now + kPollInterval;
      const auto stamp = Partial<api::ViewStamp>(domain_)[&api::ViewStamp::stamp];
      pending_ = std::async(std::launch::async, [this, known = stamp.text("")] {
        return ask(socket_, api::request_of<api::PollDomain>({known}), kAnswerTimeout);
      });
    }
    if (!pending_.valid() || pending_.wait_for(kKeyTimeout) != std::future_status::ready)
      return false;
    take(pending_.get());
    return true;
  }

  Picture picture(const Choice& choice, std::size_t columns) const {
    return error_ ? draw_failure(*error_, now_ms_, columns)
                  : draw(domain_, now_ms_, choice, columns);
  }

 private:
  void take(control::Answer answer) {
    if (answer.exit_code != kDone) {
      error_ = std::move(answer.error);
      return;
    }
    error_.reset();
    const Partial<api::UnchangedDomain> reply(answer.result);
    if (const auto now = reply[&api::ViewStamp::now_ms].value()) now_ms_ = now->ms;
    if (!reply[&api::UnchangedDomain::unchanged]) domain_ = std::move(answer.result);
  }

  std::string socket_;
  boost::json::value domain_;
  std::int64_t now_ms_{0};
  std::optional<std::string> error_;
  std::chrono::steady_clock::time_point due_{std::chrono::steady_clock::now() + kPollInterval};
  std::future<control::Answer> pending_;  // the last: its work uses what is above
};

std::string print_once(Partial<api::LiveDomain> domain, const Paint& paint) {
  const auto now = domain[&api::ViewStamp::now_ms].value().value_or(WallTime{});
  const auto picture = draw(domain, now.ms, {}, kHelpColumns);
  return painted(picture.head, paint) + painted(picture.body, paint);
}

int watch(const std::string& socket) {
  auto first = ask(socket, api::request_of<api::PollDomain>({}), kAskPatience);
  if (first.exit_code != kDone) return fail(first.exit_code, first.error);
  Feed feed(socket, std::move(first));
  const auto opened = Screen::open();
  if (!opened) return fail(kUsage, opened.error().message);
  auto& screen = *opened.value();
  for (bool changed = true; !screen.closed();) {
    if (changed) screen.show(feed.picture(screen.choice(), Screen::columns()));
    changed = screen.take_key(kKeyTimeout);
    if (feed.poll()) changed = true;
  }
  return kDone;
}

struct Options {
  bool as_json{false};
  bool once{false};
};

}  // namespace
}  // namespace top

void add_top_command(CLI::App& app, const std::string& socket, int& exit_code) {
  auto* command = app.add_subcommand("top", "The domain live: problems, hosts with load, guests");
  const auto options = std::make_shared<top::Options>();
  add_json_flag<api::LiveDomain>(*command, options->as_json);
  command->add_flag("--once", options->once, "Print the view and end, as without a terminal");
  command->callback([&socket, &exit_code, options] {
    const bool terminal = ::isatty(STDIN_FILENO) == 1 && ::isatty(STDOUT_FILENO) == 1;
    exit_code = terminal && !options->once && !options->as_json
                    ? top::watch(socket)
                    : show_view<api::PollDomain>(socket, options->as_json, {}, top::print_once);
  });
}

}  // namespace wardom::ctl
