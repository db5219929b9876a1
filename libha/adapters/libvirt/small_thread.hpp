// A thread with a small stack, since a process with locked memory pays for all of it.
#pragma once

#include <pthread.h>

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "libha/adapters/libvirt/limits.hpp"

namespace wardom::libvirt {

// The caller joins or detaches it. nullopt: no thread is to be had.
inline std::optional<pthread_t> start_small_thread(const char* name, std::function<void()> work) {
  using Work = std::function<void()>;
  auto owned = std::make_unique<Work>(std::move(work));
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kStackBytes);
  pthread_t thread{};
  const int refused = pthread_create(
      &thread, &attributes,
      [](void* given) -> void* {
        const std::unique_ptr<Work> own(static_cast<Work*>(given));
        (*own)();
        return nullptr;
      },
      owned.get());
  pthread_attr_destroy(&attributes);
  if (refused != 0) return std::nullopt;
  pthread_setname_np(thread, name);
  [[maybe_unused]] const Work* const threads_own = owned.release();
  return thread;
}

}  // namespace wardom::libvirt
