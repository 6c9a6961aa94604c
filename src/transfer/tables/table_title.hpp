// Reads the network that a title names for the hosts below it, with its VLAN, its gateway and its
// DHCP range. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/rows/known_ranges.hpp"
#include "transfer/syntax/csv_records.hpp"

namespace transfer {

struct TitleLine {
  std::uint64_t line = 0;
  std::string text;
};

// Joins the filled cells of a row.
TitleLine title_line_of(const CsvRecord& record);
// A sheet's name cannot contain a slash, so "10.0.0.0_24" is read as "10.0.0.0/24".
std::string title_of_sheet_name(std::string name);
// The row consists of labels and their values, such as "Gateway:" and "10.0.0.1".
bool has_labelled_values(const CsvRecord& record);
bool names_network(std::string_view text);

struct TitleContext {
  // A network in running text is created only if it contains one of these, or if there are none.
  std::vector<ipam::Address> hosts = {};
  std::optional<ipam::Address> gateway = {};  // from a column of the table
  std::string sheet_name = {};
  KnownRanges* ranges = nullptr;
  bool creates_networks = true;
  bool reads_vlan_lines = true;  // A line without a network may name the VLAN.
  // The table is part of phpIPAM's dump. Its title is exact, and its sheet is a section.
  bool is_phpipam_dump = false;
};

// Adds the networks as implied rows and returns them. Other lines are counted as ignored, and other
// addresses get a warning.
std::vector<ipam::Prefix> add_title(const std::vector<TitleLine>& lines,
                                    const TitleContext& context, Findings& findings);

}  // namespace transfer
