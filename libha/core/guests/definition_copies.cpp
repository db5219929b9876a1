#include "libha/core/guests/definition_copies.hpp"

#include <utility>

namespace wardom::core {

bool DefinitionCopies::on_report(const GuestDefinition& definition, const GuestEntry* claim) {
  const auto [at, first] = copies_.try_emplace(definition.guest);
  auto& copy = at->second;
  copy.definition = definition;
  const auto before = std::exchange(copy.revision, revision_of(definition.xml));
  const bool unwatched = std::exchange(copy.unwatched, false);
  if (before.own == copy.revision.own) return false;
  copy.changed_unwatched = unwatched;
  if (!first) copy.before = before;
  copy.by_start = claim != nullptr && !before.is_akin_to(revision_of(claim->xml));
  return true;
}

void DefinitionCopies::on_libvirt_disconnected() {
  for (auto& [guest, copy] : copies_) copy.unwatched = true;
}

bool DefinitionCopies::was_restored(const GuestEntry& record) const {
  const auto found = copies_.find(record.guest);
  return found != copies_.end() && found->second.changed_unwatched &&
         found->second.revision.is_older_than(revision_of(record.xml));
}

Lineage DefinitionCopies::lineage(const GuestEntry& record, bool last_host) const {
  const auto found = copies_.find(record.guest);
  if (found == copies_.end() || found->second.definition.xml.empty()) return Lineage::same;
  const auto& copy = found->second.revision;
  const auto& before = found->second.before;
  const auto recorded = revision_of(record.xml);
  if (copy.own == recorded.own || (found->second.by_start && copy.is_akin_to(recorded)))
    return Lineage::same;
  if (copy.marked == recorded.own || (before && before->is_akin_to(recorded)))
    return Lineage::edited;
  const bool edited_again = copy.is_edited_again(recorded);
  const bool from_own_file = before && copy.marked.empty();
  return last_host && (edited_again || from_own_file) ? Lineage::edited : Lineage::stale;
}

}  // namespace wardom::core
