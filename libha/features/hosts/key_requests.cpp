#include "libha/features/hosts/key_requests.hpp"

#include <array>
#include <cinttypes>
#include <cstdio>

#include "libha/adapters/host/files/key_files.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

std::optional<std::string> key_text(wire::KeyId key) {
  if (key == wire::kNoKey) return std::nullopt;
  std::array<char, 17> text{};
  std::snprintf(text.data(), text.size(), "%016" PRIx64, key.value);
  return text.data();
}

api::KeyStage stage_word(runtime::KeyChange::Stage stage) {
  switch (stage) {
    case runtime::KeyChange::Stage::none:
      break;
    case runtime::KeyChange::Stage::held:
      return api::KeyStage::held;
    case runtime::KeyChange::Stage::waiting:
      return api::KeyStage::waiting;
    case runtime::KeyChange::Stage::sending:
      return api::KeyStage::sending;
  }
  return api::KeyStage::none;
}

}  // namespace

api::KeyStatus key_status(const Sight& sight) {
  const auto& keys = sight.loop.keys();
  const Names names(sight.config, sight.loop.member());
  api::KeyStatus shown{.present = key_text(keys.present().id()),
                       .next = key_text(keys.wished()),
                       .stage = stage_word(keys.stage()),
                       .waits_for = names.host_names(keys.waits_for())};
  if (!keys.trouble().empty()) shown.trouble = names.in_text(keys.trouble());
  for (const auto& view : keys.hosts())
    shown.hosts.push_back(
        {names.host_text(view.host), view.in_ring, view.holds_next, view.sends_next});
  return shown;
}

void KeyRequests::change_key(const Call<api::RotateKey>& call) {
  std::optional<wire::Secret> drawn;
  if (!call.request.prepared) {
    auto secret = draw_key();
    if (!secret) return call.fail(kFailed, secret.error().message);
    drawn = secret.value();
  }
  const auto begun = key_.change(drawn, asker(sight_(), call.line));
  const auto sight = sight_();
  if (!begun)
    return call.fail(kFailed,
                     Names(sight.config, sight.loop.member()).in_text(begun.error().message));
  call.reply(key_status(sight));
}

void KeyRequests::give_up_key(const Call<api::GiveUpKey>& call) {
  const bool too_late = sight_().loop.keys().stage() == runtime::KeyChange::Stage::sending;
  if (const auto asked = key_.give_up(asker(sight_(), call.line)); !asked)
    return call.fail(too_late ? kRefused : kFailed, asked.error().message);
  call.reply(key_status(sight_()));
}

}  // namespace wardom::daemon
