#include "libha/features/audit/trail/copies.hpp"

#include <utility>

#include "libha/features/audit/trail/chain.hpp"
#include "libha/features/audit/trail/room.hpp"

namespace wardom::audit {
namespace {

std::optional<ChainKey> unboxed(const Batch& batch, std::span<const wire::Key> cluster_keys) {
  for (const auto& key : cluster_keys)
    if (auto secret = key.unbox(batch.key)) return secret;
  return std::nullopt;
}

// nullopt: they are not of the chain that ends at `last`.
std::optional<std::vector<Line>> continuation(const Chain& chain, Head last, const Batch& batch,
                                              bool over_gaps) {
  std::vector<Line> lines;
  for (const auto& text : batch.lines) {
    auto line = read_line(chain.key(), chain.name(), text);
    if (!line || !line->authentic) return std::nullopt;
    const auto seq = line->entry.seq;
    if (seq <= last.seq) continue;
    if (seq > last.seq + 1 && !over_gaps) break;
    if (seq == last.seq + 1 && !last.hash.empty() && line->prev != last.hash) return std::nullopt;
    last.seq = seq;
    last.hash = line->hash;
    lines.push_back(std::move(*line));
  }
  return lines;
}

Result<void> skip_expired(const Chain& chain, Chain::End& end, const Head& source,
                          const std::vector<Line>& lines) {
  auto next = end.head.seq + 1;
  for (const auto& line : lines) {
    if (const Range gap{next, line.entry.seq - 1}; gap.first <= gap.last && source.has_expired(gap))
      if (auto skipped = chain.skip(end, gap); !skipped) return skipped;
    next = line.entry.seq + 1;
  }
  return success();
}

Standing standing_of(const Folder& folder, const Head& theirs) {
  const auto chain = Chain::open(folder, theirs.name);
  if (!chain) return Standing::absent;
  auto ours = chain->head();
  if (theirs.seq > ours.seq) ours = chain->end().head;  // a power cut can take the newest record
  if (theirs.seq > ours.seq)
    return folder.own() == theirs.name ? Standing::differs : Standing::behind;
  const auto hash = theirs.seq == ours.seq ? ours.hash : chain->hash_at(theirs.seq).value_or("");
  const bool same = hash.empty() || theirs.hash.empty() || hash == theirs.hash;
  return same ? Standing::current : Standing::differs;
}

}  // namespace

std::vector<Head> heads_of(const Folder& folder) {
  std::vector<Head> heads;
  for (const auto& name : folder.chains())
    if (const auto chain = Chain::open(folder, name)) heads.push_back(chain->head());
  return heads;
}

Standing compare(const Folder& trail, const Head& theirs) {
  const auto folder = trail.guarded();
  const auto standing = standing_of(folder, theirs);
  return folder.all_read() ? standing : Standing::behind;
}

std::uint64_t last_seq_of(const Folder& folder, const ChainName& name) {
  const auto chain = Chain::open(folder, name);
  return chain ? chain->end().head.seq : 0;
}

std::optional<Batch> batch_after(const Folder& trail, const ChainName& name, std::uint64_t seq,
                                 std::size_t bytes, const wire::Key& cluster_key) {
  const auto folder = trail.guarded();
  const auto chain = Chain::open(folder, name);
  if (!chain) return std::nullopt;
  Batch batch{chain->head(), cluster_key.box(chain->key())};
  for (auto& line : chain->lines_after(seq, batch.head.seq, bytes))
    batch.lines.push_back(std::move(line.text));
  if (!folder.all_read()) return std::nullopt;  // the receiver would take it for a gap
  return batch;
}

Result<Standing> accept(const Folder& trail, const Batch& batch,
                        std::span<const wire::Key> cluster_keys, bool over_gaps) {
  const auto folder = trail.guarded();
  const auto& name = batch.head.name;
  const auto before = compare(folder, batch.head);
  if (before == Standing::current || before == Standing::differs || folder.own() == name)
    return before;
  if (auto read = folder.all_read(); !read) return read.error();
  if (auto room = room_for_copy(usage_of(folder, name)); !room)
    return failure(folder.path_of(name).native() + ": " + room.error().message);
  if (before == Standing::absent) {
    const auto key = unboxed(batch, cluster_keys);
    if (!key) return before;
    if (folder.chains().size() >= kMaxChains)
      return failure(folder.root().native() + " holds too many chains");
    if (auto made = Chain::create(folder, name, *key, batch.head.first_seq); !made)
      return made.error();
  }
  const auto chain = Chain::open(folder, name);
  if (!chain) return failure("cannot read " + folder.path_of(name).native());
  auto end = chain->end();
  if (auto read = folder.all_read(); !read) return read.error();
  const auto lines = continuation(*chain, end.head, batch, over_gaps);
  if (!lines) return Standing::differs;
  if (auto skipped = skip_expired(*chain, end, batch.head, *lines); !skipped)
    return skipped.error();
  if (auto stored = chain->append(end, *lines); !stored) return stored.error();
  return compare(folder, batch.head);
}

}  // namespace wardom::audit
