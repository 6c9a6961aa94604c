// The entries that were durable, that a start did not find, and that a later start may find again.
//
// SQLite ends a write-ahead log at a damaged frame. If the node writes the same frame again, the
// frames behind it are valid again. Any other frame breaks their chain of checksums permanently.
#pragma once

#include <algorithm>
#include <vector>

#include "disk.hpp"
#include "raft/core/node.hpp"
#include "raft/storage/log_store.hpp"

namespace simulation {

class CutOffEntries {
 public:
  // Remembers the entries of `model` that a start has not found.
  void note_start(const Disk& model, const raft::DurableState& found) {
    const raft::Index end = found.compacted.index + found.entries.size();
    for (auto index = std::max(end, model.compacted().index) + 1; index <= model.last_index();
         ++index)
      entries_.push_back(model.at(index));
  }

  // Forgets all entries if the batch has a new term or a different entry.
  // REQUIRES: the batch is durable, and `model` does not have it yet.
  void note_write(const Disk& model, const raft::PersistBatch& batch) {
    const bool has_new_term = batch.hard_state && batch.hard_state->term > model.hard_state().term;
    const auto is_cut_off = [this](const raft::Entry& entry) { return contains(entry); };
    if (has_new_term || !std::ranges::all_of(batch.entries, is_cut_off)) entries_.clear();
  }

  // Returns `found` without the remembered entries that follow the end of `model`.
  raft::DurableState without_regained(raft::DurableState found, const Disk& model) const {
    while (!found.entries.empty() && found.entries.back().index > model.last_index() &&
           contains(found.entries.back()))
      found.entries.pop_back();
    return found;
  }

 private:
  bool contains(const raft::Entry& entry) const { return std::ranges::contains(entries_, entry); }

  std::vector<raft::Entry> entries_;
};

}  // namespace simulation
