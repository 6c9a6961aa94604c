// The steps that the decisions about all kinds of records share. They follow the tables of fields
// in model/records/kinds.hpp. This code does no I/O.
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

// Copies the fields that the command gives. It fails if the metadata would have too many entries.
template <class Update>
std::optional<Error> apply_update(typename Update::Record& record, const Update& command) {
  std::optional<Error> error;
  RecordKind<typename Update::Record>::for_each_field([&]<class Field>(const Field& field) {
    if constexpr (Field::is_editable) {
      const auto& value = command.*field.in_update;
      if (!value || error) return;
      if constexpr (std::is_same_v<typename Field::Value, Metadata>)
        error = patch_metadata(record.*field.member, *value);
      else
        record.*field.member = *value;
    }
  });
  return error;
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

// Adds the record or replaces the one with its id. Returns it with the current revision and times.
// `removed` is its current version, if the caller has already taken that out of the address plan.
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
