#include "libha/core/model/guest_life.hpp"

#include "libha/core/model/needs.hpp"

namespace wardom::core {

bool is_ended_by(const GuestEntry& entry, const StorageFence& fence) {
  return entry.manager == Manager::wardom && entry.storage_fence &&
         need::is_within(entry.needs, fence);
}

const char* to_text(IsolationResponse response) {
  switch (response) {
    case IsolationResponse::leave:
      return "leave";
    case IsolationResponse::shutdown:
      return "shutdown";
    case IsolationResponse::kill:
      return "kill";
  }
  return "?";
}

std::optional<IsolationResponse> isolation_response(std::string_view word) {
  for (auto response :
       {IsolationResponse::leave, IsolationResponse::shutdown, IsolationResponse::kill})
    if (word == to_text(response)) return response;
  return std::nullopt;
}

}  // namespace wardom::core
