// Renders the responses of POST /import: the import report, or a problem document that lists the
// file's errors. This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "api/core/refusable.hpp"
#include "api/import/import_plan.hpp"
#include "transfer/tables/secret_columns.hpp"

namespace api {

// The rows of a file, the options of its import, and what the response reports about it.
struct ImportedFile {
  // Reads a part of the body, and returns whether more remains. It needs the state for the labels
  // of custom fields.
  std::function<bool(const ipam::StateMachine&)> read_part;
  // Fills in the rows after the last part.
  std::function<Refusable<>(ImportedFile&)> take_rows;
  std::string_view format;  // empty if it was not detected
  std::vector<transfer::ColumnUse> columns;
  std::vector<transfer::ReadError> warnings;
  transfer::SecretMask secrets;
  transfer::SourceOrder order;
  ImportPlan plan;
  ipam::OnConflict on_conflict = ipam::OnConflict::fail;
  bool clears_empty = false;
  std::string vrf = {};  // This applies to rows that name no VRF. Empty means the default VRF.
  SubnetLengths subnet_lengths = {};
  bool is_strict = false;
  bool moves_hosts = false;
  bool is_dry_run = false;
  bool shows_tables = false;
  bool can_omit_errors = false;  // True if the file is a table without an error of the whole file.
  std::optional<transfer::RowLedger> ledger;  // Only the dry run of a table has one.
  std::vector<ImportChange> changes;  // In a dry run, this has one element for each row of `plan`.
  std::map<std::size_t, transfer::ReadError> doubled_hosts;  // warnings, by the index of their row
};

// Returns a problem document that lists the errors. The first error becomes its `detail`.
// REQUIRES: `errors` is not empty.
http::Response problem_with_file(Problem problem, const std::vector<transfer::ReadError>& errors,
                                 const ImportedFile& file);

// Refuses a strict import, unless the file and the report are clean.
Refusable<> check_strictly(const ipam::ImportReport& report, const ImportedFile& file);

http::Response render_import(const ipam::Outcome& outcome, const ImportedFile& file);

}  // namespace api
