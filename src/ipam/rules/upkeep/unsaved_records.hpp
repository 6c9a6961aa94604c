// Data from before command version 3 has provisional VLANs and labels (implied_records.hpp). The
// first later command saves all of them, which would hold up every node if there are very many. The
// leader therefore saves them in small batches first, while the nodes still write in version 2.
// This code does no I/O.
#pragma once

#include <cstddef>

#include "ipam/index/catalog.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

// Returns true if the unsaved records do not fit into one batch.
bool has_many_unsaved_records(const Catalog& catalog, const Counters& counters);
// Returns the next batch to save. It has the records with the lowest ids, so that their ids do not
// change on this node.
SaveRecords next_unsaved_records(const Catalog& catalog, const Counters& counters);

}  // namespace ipam
