#include "libha/features/hosts/key_requests.hpp"

#include <boost/json.hpp>

#include "libha/adapters/host/files/key_files.hpp"
#include "libha/base/json/fields.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;

}  // namespace

void KeyRequests::change_key(const json::object& request, const control::Answer& answer) {
  const auto* prepared = request.if_contains("prepared");
  std::optional<wire::Secret> drawn;
  if (prepared == nullptr || *prepared != true) {
    auto secret = draw_key();
    if (!secret) return answer(reply_error(kFailed, secret.error().message));
    drawn = secret.value();
  }
  const auto begun = key_.change(drawn, asker(sight_(), request));
  const auto sight = sight_();
  if (!begun)
    return answer(reply_error(
        kFailed, Names(sight.config, sight.loop.member()).in_text(begun.error().message)));
  answer(reply_with(mapping::write(key_status(sight))));
}

void KeyRequests::give_up_key(const json::object& request, const control::Answer& answer) {
  const bool too_late = sight_().loop.keys().stage() == runtime::KeyChange::Stage::sending;
  if (const auto asked = key_.give_up(asker(sight_(), request)); !asked)
    return answer(reply_error(too_late ? kRefused : kFailed, asked.error().message));
  answer(reply_with(mapping::write(key_status(sight_()))));
}

}  // namespace wardom::daemon
