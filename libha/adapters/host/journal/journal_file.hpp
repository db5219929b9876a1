// wardomd's journal (core/model/boot_journal.hpp), as one JSON object in the run directory.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "libha/core/base/result.hpp"
#include "libha/core/model/boot_journal.hpp"

namespace wardom::daemon {

class JournalFile {
 public:
  // Whose journal it is. Any other is ignored.
  struct Owner {
    Bits128 boot_id;
    HostId host;
    DomainId domain;
    friend bool operator==(const Owner&, const Owner&) = default;
  };

  JournalFile(std::string path, const Owner& owner) : path_(std::move(path)), owner_(owner) {}

  // nullopt: there is none. Error: it is damaged, or of another version.
  [[nodiscard]] Result<std::optional<core::BootJournal>> load() const;
  // Error: the file is removed, since an outdated journal is worse than none.
  [[nodiscard]] Result<void> store(const core::BootJournal& journal) const;

 private:
  std::string path_;
  Owner owner_;
};

}  // namespace wardom::daemon
