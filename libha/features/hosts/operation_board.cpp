#include "libha/features/hosts/operation_board.hpp"

#include <cstddef>

#include "libha/base/input/text.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::daemon {
namespace {

constexpr std::size_t kMaxOperations = 64;
constexpr std::size_t kMaxOperationTextBytes = 200;

}  // namespace

void OperationBoard::take(const Call<api::ReportOperation>& call) {
  const auto sight = sight_();
  auto news = call.request;
  for (auto* text : {&news.kind, &news.by, &news.host, &news.step})
    *text = input::as_utf8(std::string(first_bytes(*text, kMaxOperationTextBytes)));
  const auto from = api::envelope_of(call.line).from_host;
  const auto* origin = from.empty() ? &sight.self : member_called(sight, from);
  call.reply({});
  if (origin == nullptr) return;
  if (from.empty()) {
    news.by += " on " + origin->name;
    relay_.announce(api::request_of<api::ReportOperation>(news));
  }
  news.id = news.kind + "@" + origin->name;
  if (news.valid_ms == api::Milliseconds{})
    known_.erase(news.id);
  else if (known_.size() < kMaxOperations || known_.contains(news.id))
    known_[news.id] = {news, origin->id, sight.loop.now().at + news.valid_ms};
}

void OperationBoard::every_second() {
  if (known_.empty()) return;
  const auto sight = sight_();
  const auto now = sight.loop.now().at;
  std::erase_if(known_, [&](const auto& one) {
    auto [news, origin, valid_until] = one.second;
    if (now >= valid_until) return true;
    if (news.pid == 0) return false;
    if (origin != sight.self.id) {
      const auto state = sight.loop.member().host_state(origin, now);
      return state == core::HostState::dead || state == core::HostState::left;
    }
    if (proc::lives(news.pid)) return false;
    news.valid_ms = {};
    relay_.announce(api::request_of<api::ReportOperation>(news));
    return true;
  });
}

std::vector<api::Operation> OperationBoard::operations() const {
  std::vector<api::Operation> list;
  list.reserve(known_.size());
  for (const auto& [id, known] : known_) list.push_back(known.news);
  return list;
}

}  // namespace wardom::daemon
