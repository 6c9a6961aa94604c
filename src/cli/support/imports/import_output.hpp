// Prints the report and the errors of `ipam import`, without the values of secret columns.
#pragma once

#include <boost/json/array.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/import/import_advice.hpp"
#include "cli/commands.hpp"
#include "cli/support/imports/import_source.hpp"
#include "cli/support/imports/new_records.hpp"
#include "cli/view.hpp"
#include "transfer/reader.hpp"

namespace cli {

// The totals of the server's reports for all batches of an import. Row positions and sources in the
// lists refer to the user's file, and their secrets are masked.
struct ImportTotals {
  std::uint64_t rows = 0;
  std::uint64_t created = 0;
  std::uint64_t updated = 0;
  std::uint64_t unchanged = 0;
  std::uint64_t skipped = 0;
  boost::json::array refused;
  boost::json::array ignored;
  NewRecordTotals new_records;
  api::LocationSites location_sites;
  boost::json::array changes;   // Only a dry run has these.
  boost::json::array outcomes;  // the `rows` of a dry run
  // Only a completed import from a running system has these.
  std::vector<SourceList> source_lists;
  boost::json::array only_in_ipam;
  std::vector<api::ImportAdvice> advice;
  bool has_printed_warnings = false;
  transfer::RowsBySheet bad_rows;  // the rows whose errors have stopped the import
  bool are_bad_rows_stored = false;  // True if each of them only repeats an existing object.
  std::set<std::string> unmapped_columns;  // the headings that have stopped the import

  void add_ignored(std::string_view kind, std::uint64_t count);
  // Adds the server's advice about the subnets and the emptied cells of one batch.
  void add_advice(const boost::json::object& response);
};

// Returns the value of --on-conflict, whose default is `update` for a running system.
std::string import_conflict_mode(const Arguments& arguments);

// Returns a line such as "Berlin, row 3: the text".
std::string import_message(const transfer::ReadError& message);
// Returns one line for each error, or for many errors that differ only in their addresses.
std::string import_errors_text(const Hints& hints, const transfer::Reader& reader,
                               std::vector<transfer::ReadError> errors,
                               std::size_t lines_max = SIZE_MAX);
// If the server's refusal is about columns with free addresses, prints them and returns a summary.
std::optional<std::string> report_unmapped_columns(Context& context, ImportTotals& totals,
                                                   const transfer::Reader& reader,
                                                   const boost::json::object& problem);
// Prints what a user should know about a failed import before following its advice.
void print_import_failure(Context& context, const ImportTotals& totals,
                          const transfer::Reader& reader);
void print_import_advice(Context& context, const ImportTotals& totals,
                         const transfer::Reader& reader);
// Says how the file was interpreted: its format, its columns, and the reader's warnings.
std::string how_read_text(const Hints& hints, const transfer::Reader& reader);
// `advise` runs after the text or the CSV. JSON has the advice in a member instead.
CommandResult print_import_report(Context& context, const ImportTotals& totals,
                                  const transfer::Reader& reader,
                                  const std::function<void()>& advise);

// Returns the kind of a warning in a server's report.
ipam::WarningKind kind_of_import_warning(const boost::json::value& warning);
std::optional<transfer::EarlierHost> earlier_host_of(const boost::json::value& warning);

}  // namespace cli
