// Prints the report and the errors of `ipam import`.
#pragma once

#include <boost/json/array.hpp>
#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>

#include "cli/commands.hpp"
#include "transfer/reader.hpp"

namespace cli {

// The sum of the server's reports. The lists have the positions and sources of the user's file.
struct ImportTotals {
  std::uint64_t rows = 0;
  std::uint64_t created = 0;
  std::uint64_t updated = 0;
  std::uint64_t unchanged = 0;
  std::uint64_t skipped = 0;
  boost::json::array refused;
  boost::json::array ignored;
  boost::json::array changes;   // Only a dry run has these.
  boost::json::array outcomes;  // the `rows` of a dry run
};

// Returns a line such as "Berlin, row 3: the text".
std::string import_message(const transfer::ReadError& message);
// Prints the format, the columns and the warnings.
void print_how_read(std::ostream& out, const transfer::Reader& reader);
void print_import_report(Context& context, const ImportTotals& totals,
                         const transfer::Reader& reader);

}  // namespace cli
