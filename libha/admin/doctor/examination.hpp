// Runs the doctor's checks in order. Each has a process of its own and a timeout, so that one that
// hangs or crashes keeps no other from running.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "libha/admin/doctor/report.hpp"

namespace wardom::doctor {

struct Request {
  std::string config_file;
  std::string socket;
  std::chrono::milliseconds timeout;  // of each check
};

struct Progress {
  std::function<void(const std::string& check)> begins;
  std::function<void(const NamedResult&)> ends;
};

struct Examined {
  std::string host;  // empty: neither wardom.toml nor wardomd tells
  Results results;
};

Examined examine(const Request& request, const Progress& progress);

}  // namespace wardom::doctor
