#include "libha/admin/remote/shell.hpp"

#include "libha/base/text/join.hpp"

namespace wardom::remote {

std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const auto& word : words) line.append(line.empty() ? "" : " ").append(shell_word(word));
  return line;
}

}  // namespace wardom::remote
