// libstonithd's header, made fit for C++: Pacemaker 2 names parameters `namespace`.
#pragma once
#pragma GCC system_header

// What that header includes, so that the macro reaches no C++ header.
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

#define namespace agent_namespace
#include <crm/stonith-ng.h>
#undef namespace
