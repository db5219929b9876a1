#include "libha/adapters/libvirt/guest_answers.hpp"

namespace wardom::libvirt {

using port::ActDone;
using port::RunState;

Found find(virConnectPtr conn, const GuestId& id) {
  Found found;
  found.guest.reset(virDomainLookupByUUID(conn, id.bytes.data()));
  if (!found.guest) found.fault = last_fault();
  found.answered = found.guest || found.fault.code == VIR_ERR_NO_DOMAIN;
  return found;
}

Condition condition_of(virConnectPtr conn, const GuestId& id) {
  const Found found = find(conn, id);
  if (!found.answered) return {};
  if (!found.guest) return {{RunState::absent, {}}, 0};
  return condition_of(found.guest.get());
}

Condition condition_of(virDomainPtr guest) {
  int state = 0;
  int reason = 0;
  if (virDomainGetState(guest, &state, &reason, 0) == 0) return {from_state(state, reason), reason};
  if (last_fault().code == VIR_ERR_NO_DOMAIN) return {{RunState::absent, {}}, 0};
  return {};
}

ActDone done(const GuestId& guest, const Condition& condition) {
  ActDone answer;
  answer.guest = guest;
  answer.ok = true;
  answer.state = condition.now.state;
  answer.cause = condition.now.cause;
  answer.paused_by_libvirt = condition.now.paused_by_libvirt;
  return answer;
}

ActDone done(virConnectPtr conn, const GuestId& guest) {
  return done(guest, condition_of(conn, guest));
}

ActDone failed(virConnectPtr conn, const GuestId& guest, std::string error) {
  ActDone answer = done(conn, guest);
  answer.ok = false;
  answer.error = std::move(error);
  answer.settled = answer.state != RunState::unknown;
  return answer;
}

ActDone off_or_failed(virConnectPtr conn, const GuestId& guest, std::string error) {
  ActDone answer = failed(conn, guest, std::move(error));
  answer.ok = is_off(answer.state);
  if (answer.ok) answer.error.clear();
  return answer;
}

}  // namespace wardom::libvirt
