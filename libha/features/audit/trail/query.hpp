// The merged view: the entries of all chains in a folder, newest first, a page at a time. Files are
// read backwards from where the last page ended, so a page costs the same however long they are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "libha/core/base/result.hpp"
#include "libha/features/audit/trail/entry.hpp"
#include "libha/features/audit/trail/folder.hpp"

namespace wardom::audit {

// A page ends after so many lines were read, however few of them match.
inline constexpr std::size_t kMaxLinesPerPage = 20000;

// The lines of a chain before this place are still to be read.
struct Place {
  std::uint64_t segment{0};
  std::uint64_t offset{0};
};

// Its `text` is in lower case.
struct Query : api::AuditRequest {
  // By chain id; a chain that is not named has been read. Empty: the first page.
  std::map<std::string, Place> places{};
};

// Error: which argument is wrong, and what it takes.
Result<Query> query_from(const api::AuditRequest& request);
api::AuditPage read_page(const Folder& folder, const Query& query);

}  // namespace wardom::audit
