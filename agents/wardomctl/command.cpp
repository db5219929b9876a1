#include "agents/wardomctl/command.hpp"

#include <unistd.h>

#include <array>
#include <iostream>

namespace wardom::ctl {

void add_json_flag(CLI::App& command, bool& as_json) {
  command.add_flag("--json", as_json, "One JSON value on standard output, nothing else");
}

int fail(int code, const std::string& message) {
  std::cerr << "wardomctl: " << message << "\n";
  return code;
}

std::string joined(const std::vector<std::string>& words, const char* between) {
  std::string all;
  for (const auto& word : words) all += (all.empty() ? "" : between) + word;
  return all;
}

std::string own_name() {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) != 0) return {};
  return name.data();
}

int show(const std::string& socket, bool as_json, const boost::json::object& request,
         const Printer& print, std::chrono::milliseconds patience) {
  const auto answer = ask(socket, request, patience);
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  if (as_json)
    std::cout << answer.result << "\n";
  else
    std::cout << print(answer.result, Paint(stdout_takes_colours()));
  return kDone;
}

}  // namespace wardom::ctl
