// For threads that work for people: wardomd runs ahead of the host's guests, and they are not to.
#pragma once

#include <pthread.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

namespace wardom::proc {

// The calling thread gets this name and the usual priority, and does not preempt the loop.
inline void run_in_background(const char* name) {
  const sched_param none{};
  ::sched_setscheduler(0, SCHED_BATCH, &none);
  ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), 0);
  ::pthread_setname_np(::pthread_self(), name);
}

}  // namespace wardom::proc
