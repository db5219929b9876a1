// Answers a request for history from one file. docs/internals/history.md describes the answers.
#pragma once

#include <filesystem>

#include "libha/core/base/result.hpp"
#include "libha/features/health/query/query.hpp"
#include "libha/features/health/store/database.hpp"

namespace wardom::health_store {

// A series that is not found is no error: the answer has "candidates" and no "points".
api::History answer_query(Database& database, const health_query::Query& query);

// Only reads, and does not throw. Error: why the file cannot be read, and what to do.
Result<api::History> answer_from_file(const std::filesystem::path& file,
                                      const health_query::Query& query);

}  // namespace wardom::health_store
