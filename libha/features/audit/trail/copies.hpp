// The copies of other hosts' chains. A copy only grows: no line of it is ever replaced.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/features/audit/trail/folder.hpp"
#include "libha/features/audit/trail/messages.hpp"
#include "libha/wire/key.hpp"

namespace wardom::audit {

// How this host's files of a chain stand to another host's.
enum class Standing : std::uint8_t {
  current,  // this host has all of those entries
  absent,   // it does not know the chain
  behind,
  differs,  // also: the other host has more of the chain that this host appends to
};

std::vector<Head> heads_of(const Folder& folder);
// `behind` also while the files cannot be read.
Standing compare(const Folder& trail, const Head& theirs);
// The last entry that this host has of that chain; 0: none.
std::uint64_t last_seq_of(const Folder& folder, const ChainName& name);

// nullopt: there is no such chain, or it cannot be read.
std::optional<Batch> batch_after(const Folder& trail, const ChainName& name, std::uint64_t seq,
                                 std::size_t bytes, const wire::Key& cluster_key);

// Appends the lines that continue this host's copy. `over_gaps`: also those that follow entries
// which the sender lacks; verify then reports the gap, unless they have expired there.
// Error: they cannot be stored.
Result<Standing> accept(const Folder& trail, const Batch& batch,
                        std::span<const wire::Key> cluster_keys, bool over_gaps);

}  // namespace wardom::audit
