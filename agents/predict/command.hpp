// What the commands of wardom-predict share.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdio>
#include <functional>
#include <string>

namespace wardom::predict {

// Each command has a function that adds it to the command line, and a row in main.cpp.
struct Command {
  const CLI::App* app{nullptr};
  std::function<int()> run{};  // returns the exit code
};

inline void tell(const std::string& message) {
  std::fprintf(stderr, "wardom-predict: %s\n", message.c_str());
}

inline int fail(int code, const std::string& message) {
  tell(message);
  return code;
}

}  // namespace wardom::predict
