// Reads the sentences that the state machine has stored. No other code of the server may depend on
// their wording. This code does no I/O.
//
// An error under an idempotency key and an audit entry keep some facts only in their text, and that
// text enters the state digest or the hash chain. These sentences are therefore a storage format.
// Storing the facts separately would not replace this code, because released data lacks them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/catalog/label.hpp"
#include "ipam/model/errors.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

struct Rewording {
  ErrorCode code;
  std::string_view stored;
  std::string_view shown;
};

// Returns all replacements. A test triggers the error of every row, so that a row cannot silently
// stop matching.
std::span<const Rewording> rewording_table();

// Returns the error's detail with its unclear phrases replaced.
std::string detail_for_users(const Error& error);
// Does the same for one row of an import, whose other rows may have changed something.
std::string detail_for_row(const Error& error);

struct ErrorFacts {
  std::string summary;  // The detail without its advice about the API, if it has such advice.
  std::string holder;   // The id of the allocation in the way, or of the label that has the name.
  bool can_force = false;
  bool is_token_expired = false;
};
ErrorFacts facts_of(const Error& error);

struct ConflictFacts {
  std::string summary;  // The line with the object's name in place of its id.
  std::string name;
  Revision changed_in = {};  // It is set if a later write has changed the object.
  std::vector<std::string> fields;
};
// Reads one line of the detail of an undo_conflict.
ConflictFacts facts_of_conflict(std::string_view line);

// Adds a moved host's new id to the details of its release. The id stands before the host's name,
// so no name can imitate it.
std::string with_successor(std::string details, AllocationId successor);
// Returns the new id of the entry's object, if an undo has restored it or a move has released it.
std::optional<ObjectId> successor_id(const AuditEntry& entry);

// An import marks its updates from command version 6 on, and its creations from version 7 on.
bool is_marked_as_imported(const AuditEntry& entry);

// Returns whether the entry says that the import of a DNS zone created or changed the host.
bool is_imported_from_zone(const AuditEntry& entry, const Allocation& host);

// Returns whether the entry says that an import created the host without ending a quarantine.
// `host` is the result of that import, and `is_edited` says that a later row changed the host.
bool is_newly_imported(const AuditEntry& entry, const Allocation& host, bool is_edited);

// Reads the details of a clock_advanced or clock_set_back entry.
std::optional<TimeMs> size_of_clock_change(std::string_view details);

// Returns the next name of a label that is called `name`, if the entry renames or merges it.
std::optional<std::string> next_label_name(const AuditEntry& entry, const Label& label,
                                           std::string_view name);

}  // namespace ipam
