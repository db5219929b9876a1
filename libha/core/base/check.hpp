// Assertions that stay on in every build: an impossible state ends the process, so that a bug
// becomes a missed heartbeat and never a wrong start.
#pragma once

// glibc's own failure path: prints the expression and its place, then aborts.
// Declared as <assert.h> does, since clang takes no [[noreturn]] after that.
extern "C" void __assert_fail(const char* expression, const char* file, unsigned int line,
                              const char* function) noexcept __attribute__((__noreturn__));

#define WARDOM_CHECK(condition) \
  ((condition) ? void(0) : __assert_fail(#condition, __FILE__, __LINE__, __func__))
