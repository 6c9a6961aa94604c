// Generic helpers that create, update and delete records of any kind. They are driven by the field
// tables in model/records/kinds.hpp. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <type_traits>

#include "base/assert.hpp"
#include "ipam/model/records/kinds.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {

template <class Id>
Error record_not_found(Id id) {
  using Kind = RecordKind<RecordOf<Id>>;
  return {Kind::not_found, std::string(Kind::noun) + " not found: " + to_string(id)};
}

// Returns a record with the fields of the command. It has no id and no revision yet.
template <class Create>
typename Create::Record record_from(const Create& command) {
  using Record = typename Create::Record;
  Record record{};
  RecordKind<Record>::for_each_field(
      [&](const auto& field) { record.*field.member = command.*field.in_create; });
  return record;
}

// Copies the fields that are set in the command into the record. Returns an error if the metadata
// would have too many entries.
template <class Update>
Checked apply_update(typename Update::Record& record, const Update& command) {
  Checked patched;
  RecordKind<typename Update::Record>::for_each_field([&]<class Field>(const Field& field) {
    if constexpr (Field::is_editable) {
      const auto& value = command.*field.in_update;
      if (!value || !patched) return;
      if constexpr (std::is_same_v<typename Field::Value, Metadata>)
        patched = patch_metadata(record.*field.member, *value);
      else
        record.*field.member = *value;
    }
  });
  return patched;
}

// Returns the names of the fields that differ, such as "name, tags", for the audit log.
template <HasFieldTable Record>
std::string changed_fields(const Record& before, const Record& after) {
  ASSERT(before.id == after.id);
  ChangedFields names;
  RecordKind<Record>::for_each_field([&](const auto& field) {
    names.add(before.*field.member != after.*field.member, field.name);
  });
  return names.names();
}

// Adds the record, or replaces the stored record that has the same id. Returns the record with its
// new revision and timestamps. If the caller has already removed the old version from the address
// plan, it passes that version as `removed`.
template <CatalogRecord Record>
Record put_record(Decision& decision, Record record, const Record* removed = nullptr) {
  ASSERT(record.id);
  record.revision = decision.revision;
  const std::optional<Record> existing = decision.plan.catalog().find(record.id);
  note_record_times(record, existing ? &*existing : removed, decision.counters.now,
                    decision.version);
  if (existing) decision.plan.remove_record(record.id);
  decision.plan.add_record(record);
  decision.changes.emplace_back(RecordPut<Record>{record});
  return record;
}

// Deletes a record at a client's request. REQUIRES: it exists.
template <class Id>
void delete_record(Decision& decision, Id id) {
  decision.plan.remove_record(id);
  decision.changes.emplace_back(RecordDeleted<RecordOf<Id>>{id, false});
}

}  // namespace ipam
