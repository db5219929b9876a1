#include "libha/features/migration/tls/epoch_files.hpp"

#include <algorithm>
#include <charconv>
#include <string>

#include "libha/base/proc/replace_file.hpp"
#include "libha/features/migration/tls/small_file.hpp"

namespace wardom::tls {
namespace {

std::string epoch_text(wire::TlsEpoch epoch) {
  return std::to_string(epoch) + (wire::requires_tls(epoch) ? " required\n" : " off\n");
}

}  // namespace

wire::TlsEpoch load_epoch(const EpochFiles& files) {
  wire::TlsEpoch highest = 0;
  for (const auto& path : files) {
    const auto read = read_if_present(path);
    if (read && !read.value()) continue;
    const auto text = read ? *read.value() : std::string();
    wire::TlsEpoch epoch = 0;
    std::from_chars(text.data(), text.data() + text.size(), epoch);
    highest = std::max(highest, text == epoch_text(epoch) ? epoch : 1);
  }
  return highest;
}

Result<void> store_epoch(const EpochFiles& files, wire::TlsEpoch epoch) {
  if (epoch == 0) return success();
  const auto text = epoch_text(epoch);
  Result<void> stored = failure("no file is named for it");
  for (const auto& path : files) {
    const auto read = read_if_present(path);
    auto one = read && read.value() == text ? Result<void>(success())
                                            : proc::replace_file(path, text, proc::Flush::all);
    if (!stored) stored = std::move(one);
  }
  return stored;
}

}  // namespace wardom::tls
