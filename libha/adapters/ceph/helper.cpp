#include "libha/adapters/ceph/helper.hpp"

#include <unistd.h>

#include <boost/outcome/try.hpp>

#include "libha/base/proc/child.hpp"

namespace wardom::ceph {

Reply ask(Request request, std::chrono::milliseconds timeout, int cancel) {
  constexpr std::size_t kMaxReplyBytes = std::size_t{256} * 1024;
  if (::access(kHelper, X_OK) != 0)
    return {Fault::no_helper, "the package wardom-ceph is not installed"};
  request.timeout_ms = timeout.count() * 3 / 4;  // so that it can say what did not answer
  const auto ran =
      proc::run_child({kHelper, "ask"}, timeout, encode(request),
                      {.max_output = kMaxReplyBytes, .isolated = true, .cancel = cancel});
  if (ran.timed_out)
    return {Fault::no_answer, "Ceph does not answer within " + wardom::to_text(Duration{timeout})};
  if (auto reply = decode_reply(ran.said)) return *reply;
  // librados can crash in a connection that fails.
  return {Fault::no_answer, std::string(kHelper) + " ended without an answer"};
}

Result<Login> login_of(const Config::Ceph& ceph) {
  BOOST_OUTCOME_TRY(auto key, load_ceph_key(ceph.key_file));
  return Login{ceph.monitors, "", ceph.user, std::move(key)};
}

}  // namespace wardom::ceph
