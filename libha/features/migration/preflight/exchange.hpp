// A conversation with a libvirtd that may hang, over a connection of its own.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "libha/adapters/libvirt/handles.hpp"

namespace wardom::preflight {

// Calls `talk` in a thread of its own, which goes on alone after the timeout: it must own all that
// it uses. The result is what went wrong, with the code VIR_ERR_OPERATION_TIMEOUT for silence.
// While several earlier conversations with `uri` still hang, no further one is begun.
std::optional<libvirt::Fault> converse(const std::string& uri, std::chrono::milliseconds timeout,
                                       std::function<void(virConnectPtr)> talk);

// The same with an answer, which is left as it is after a fault.
template <class Answer, class Question>
std::optional<libvirt::Fault> exchange(const std::string& uri, std::chrono::milliseconds timeout,
                                       Answer& answer, Question question) {
  const auto own = std::make_shared<Answer>();
  auto fault = converse(uri, timeout, [own, question = std::move(question)](virConnectPtr conn) {
    *own = question(conn);
  });
  if (!fault) answer = std::move(*own);
  return fault;
}

}  // namespace wardom::preflight
