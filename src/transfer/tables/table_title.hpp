// Parses the title above a table of hosts. A title can name the hosts' network, VLAN, gateway and
// DHCP range. This code does no I/O.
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
// Converts a sheet's name to a title. The name cannot contain a slash, so "10.0.0.0_24" is read as
// "10.0.0.0/24".
std::string title_of_sheet_name(std::string name);
// Returns whether the row consists of labels and their values, such as "Gateway:" and "10.0.0.1".
bool has_labelled_values(const CsvRecord& record);
bool names_network(std::string_view text);

struct TitleContext {
  // Host addresses from the table. They decide whether to create a network that the title mentions
  // only within a sentence. That network is created if it contains one of these addresses, or if
  // this list is empty.
  std::vector<ipam::Address> hosts = {};
  std::optional<ipam::Address> gateway = {};  // The gateway from a column of the table.
  std::string sheet_name = {};
  KnownRanges* ranges = nullptr;
  bool creates_networks = true;
  bool reads_vlan_lines = true;  // If true, a title line without a network may name the VLAN.
  // True if the table comes from a phpIPAM dump. Its title then has phpIPAM's fixed format, and the
  // sheet name is the name of the phpIPAM section.
  bool is_phpipam_dump = false;
};

// Adds the networks that the title names to `findings`, and returns them. They are added as implied
// rows, so an existing network is not a conflict. Lines without usable content are counted as
// ignored. Addresses in the title that are not imported cause a warning.
std::vector<ipam::Prefix> add_title(std::vector<TitleLine> lines, const TitleContext& context,
                                    Findings& findings);

}  // namespace transfer
