#include "libha/audit/copies.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "libha/audit/chain.hpp"

namespace wardom::audit {
namespace {

// Copies leave this much of the disk to the host's own files.
constexpr std::uintmax_t kReservedBytes = std::uintmax_t{16} * 1024 * 1024;

bool has_room(const Folder& folder) {
  std::error_code error;
  const auto space = std::filesystem::space(folder.root(), error);
  return error || space.available >= kReservedBytes;
}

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

}  // namespace

std::vector<Head> heads_of(const Folder& folder) {
  std::vector<Head> heads;
  for (const auto& name : folder.chains())
    if (const auto chain = Chain::open(folder, name)) heads.push_back(chain->head());
  return heads;
}

Standing compare(const Folder& folder, const Head& theirs) {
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

std::uint64_t last_seq_of(const Folder& folder, const ChainName& name) {
  const auto chain = Chain::open(folder, name);
  return chain ? chain->end().head.seq : 0;
}

std::optional<Batch> batch_after(const Folder& folder, const ChainName& name, std::uint64_t seq,
                                 std::size_t bytes, const wire::Key& cluster_key) {
  const auto chain = Chain::open(folder, name);
  if (!chain) return std::nullopt;
  Batch batch{chain->head(), cluster_key.box(chain->key())};
  for (auto& line : chain->lines_after(seq, batch.head.seq, bytes))
    batch.lines.push_back(std::move(line.text));
  return batch;
}

Result<Standing> accept(const Folder& folder, const Batch& batch,
                        std::span<const wire::Key> cluster_keys, bool over_gaps) {
  const auto& name = batch.head.name;
  const auto before = compare(folder, batch.head);
  if (before == Standing::current || before == Standing::differs || folder.own() == name)
    return before;
  if (!has_room(folder)) return failure("less than 16 MiB are free for " + folder.root().native());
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
  const auto end = chain->end();
  const auto lines = continuation(*chain, end.head, batch, over_gaps);
  if (!lines) return Standing::differs;
  if (auto stored = chain->append(end, *lines); !stored) return stored.error();
  return compare(folder, batch.head);
}

}  // namespace wardom::audit
