// Finds what the result of an import would lack, and the option that supplies it. Unlike a warning,
// advice reports no fault of the file. `ipam import` also uses this code, which does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace api {

struct ImportAdvice {
  static constexpr std::string_view for_names = "column";
  static constexpr std::string_view for_subnets = "create_subnets";
  static constexpr std::string_view for_emptied_cells = "clear_empty";
  static constexpr std::string_view for_bad_rows = "omit";
  // No parameter helps, and `value` is the heading of a column that the file needs.
  static constexpr std::string_view for_new_column = {};

  std::string parameter;  // the parameter of POST /import that supplies what is missing
  std::string value;
  std::uint64_t count = 0;  // the number of rows that lack it
  std::string example = {};  // one of the proposed names, such as `"Till" for 10.0.0.5`

  std::string detail() const;
};

// Removes the advice that is needless if all objects exist, because they may have what the file
// lacks. Advice without a parameter is removed too, and returned as warnings.
std::vector<transfer::ReadError> settle_advice(std::vector<ImportAdvice>& advice, bool all_exist);

// Returns the rows with these errors. An unprotected address is no fault of its row.
transfer::RowsBySheet rows_with(const std::vector<transfer::ReadError>& errors);
// Returns whether the advice is to create subnets. Omitting their hosts would leave those free.
bool lacks_subnets(const std::vector<ImportAdvice>& advice);
// Proposes to omit the rows, with one entry for each sheet.
std::vector<ImportAdvice> omission_advice(const transfer::RowsBySheet& rows);

// If hosts, ranges or networks lack names although their rows have text, proposes the best column.
class NameAdvisor {
 public:
  void add(const transfer::Row& row);
  std::vector<ImportAdvice> advice(const transfer::Findings& findings) const;

 private:
  struct Column {
    std::uint64_t rows = 0;  // with a value
    std::uint64_t unnamed = 0;
    std::uint64_t undescribed = 0;  // The unnamed rows that have no description either.
    // The numbers of the first and the last unnamed row, which tell a sheet's tables apart.
    std::uint64_t first = 0;  // 0 if no such row has text
    std::uint64_t last = 0;
    std::set<std::size_t> text_hashes;  // from the first values only
    std::string example;                // from the first unnamed row
  };
  struct Sheet {
    std::uint64_t count = 0;
    bool has_names = false;
    std::map<std::string, Column> columns;  // by metadata key
  };

  static std::uint64_t count_without_column(const Sheet& sheet, std::string_view field,
                                            const transfer::Findings& findings);

  // The key has the sheet's name and the field to propose, which differs for hosts and networks.
  std::map<std::pair<std::string, std::string_view>, Sheet> sheets_;
};

// Finds out whether new sites come from a column Location, which often names rooms instead.
class LocationSites {
 public:
  void add(const transfer::Row& row);
  // Returns the mapping that stores the column without making sites, or an empty string.
  std::string mapping_against(const std::vector<std::string>& new_sites,
                              const std::vector<transfer::ColumnUse>& columns) const;

 private:
  // The sites that equal the location of a row. The value is true if the row names no site itself,
  // which is known only for hosts and ranges.
  std::map<std::string, bool> sites_;
};

// The prefix lengths of the subnets that an import creates for addresses outside all networks.
using SubnetLengths = std::map<ipam::Family, int>;

inline constexpr std::string_view subnet_lengths_syntax =
    "a prefix length for IPv4 (1 to 32), one for IPv6 (33 to 128), or both, such as 24,64";
std::optional<SubnetLengths> parse_subnet_lengths(std::string_view text);
std::string subnet_lengths_text(const SubnetLengths& lengths);

}  // namespace api
