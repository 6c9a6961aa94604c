// Tells whether ipam still serves the database that a process has followed. Revisions and IDs
// cannot show this, because every database uses the same numbers. A cursor of the history includes
// part of the audit log's hash chain, which the server verifies. Both calls block.
#pragma once

#include <string>

#include "cli/client/client.hpp"

namespace syncer {

// Returns the cursor of the newest event.
std::expected<std::string, cli::CommandError> newest_cursor(cli::Client& client);

// Returns false if the cursor belongs to another database, if a restore has lost its entry, or if
// it is too old to be verified. It returns true for an empty cursor.
std::expected<bool, cli::CommandError> accepts_cursor(cli::Client& client,
                                                      const std::string& cursor);

}  // namespace syncer
