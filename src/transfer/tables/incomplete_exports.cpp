#include "transfer/tables/incomplete_exports.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "transfer/rows/columns.hpp"
#include "transfer/tables/table_dialects.hpp"

namespace transfer {
namespace {

class ExportHeader {
 public:
  explicit ExportHeader(const CsvRecord& header) {
    for (const std::string& cell : header.cells) words_.push_back(folded_heading(cell));
  }

  bool has(std::initializer_list<std::string_view> names) const {
    return std::ranges::all_of(names, [this](std::string_view name) {
      return std::ranges::contains(words_, folded_heading(name));
    });
  }
  bool has_at(std::size_t index, std::string_view name) const {
    return index < words_.size() && words_[index] == folded_heading(name);
  }

 private:
  std::vector<std::string> words_;
};

// phpIPAM translates neither the names of its sheets nor these abbreviations.
bool is_translated_by_phpipam(std::string_view sheet, const ExportHeader& header) {
  if (sheet == "Subnets")
    return header.has_at(3, "VLAN") && header.has_at(5, "VRF") &&
           !header.has({"Subnet", "Description"});
  return sheet == "IP Addresses" && header.has_at(4, "VRF") && header.has_at(6, "MAC") &&
         !header.has({"IP Address"});
}

// Returns an empty string if phpIPAM did not write the table.
std::string gaps_of_phpipam(std::string_view sheet, const ExportHeader& header, bool is_dump) {
  const std::string of_subnets =
      "subnet states, locations, customers, name servers, thresholds and the marks \"pool\" and "
      "\"full\", so ipam can allocate from a subnet that is marked as full";
  if (is_dump) return "VRFs, gateways, folders, L2 domains, " + of_subnets;
  if (!header.has_at(0, "Section") || !header.has({"Subnet"})) return {};
  const std::string vrfs = header.has({"VRF"}) ? "" : "VRFs, ";
  if (sheet == "Subnets" || header.has({"Master Subnet"}))
    return vrfs + (header.has({"VLAN Domain"}) ? "" : "L2 domains, ") + of_subnets;
  if (sheet == "IP Addresses" || header.has({"IP Address", "Tag", "Gateway"}))
    return vrfs + (header.has({"Gateway"}) ? "" : "gateways, ") +
           "ports, the leading zeros of numbers and the addresses in folders";
  return {};
}

void warn_of_netbox_gaps(const ExportHeader& header, std::uint64_t line, Findings& findings) {
  constexpr std::string_view advice = "use `ipam import --from-netbox URL`";
  if (header.has_at(0, "Name") &&
      (header.has({"Status", "Facility", "Region"}) || header.has({"Scope Type", "VLANs"})))
    return findings.warn(
        line, fmt::format("NetBox's tables of sites and VLAN groups cannot be read: {}", advice));
  const bool has_prefixes =
      header.has({"Prefix", "Children"}) || header.has({"Prefix", "Scope", "Tenant"});
  const bool has_ranges = header.has({"Start address", "Size", "Tenant"});
  if (!has_prefixes && !has_ranges && !header.has({"IP Address", "Assigned", "Tenant"}) &&
      !header.has({"VID", "Prefixes"}) && !header.has({"Aggregate", "RIR"}))
    return;
  std::vector<std::string> missing;
  const auto expect = [&](std::string_view name, std::string_view effect = {}) {
    if (!header.has({name})) missing.push_back(fmt::format("{}{}", name, effect));
  };
  if (header.has({"Scope"})) expect("Scope Type", " (so networks get no site)");
  if (header.has({"VLAN"})) expect("VLAN Group", " (so VLANs with the same VID can be merged)");
  if (has_prefixes) expect("Pool");
  for (const std::string_view name : {"ID", "Tags", "Comments"}) expect(name);
  // Older versions of NetBox lack this column even in a complete export.
  if (has_ranges && !missing.empty()) expect("Marked Populated");
  if (!missing.empty())
    findings.warn(line, fmt::format("this export of NetBox lacks {}: export All Data, or {}",
                                    fmt::join(missing, ", "), advice));
  else if (has_prefixes)
    findings.warn(line, fmt::format("this export of NetBox lacks slugs and the sites of VLANs, so "
                                    "a VLAN without a group or site is created again in the site "
                                    "of its prefix: to avoid that, {}", advice));
}

}  // namespace

void warn_if_incomplete(std::string_view sheet, const CsvRecord& header, Findings& findings) {
  const ExportHeader names(header);
  if (is_translated_by_phpipam(sheet, names))
    return findings.warn(header.line,
                         fmt::format("the headings seem to be translated, so VLAN domains, "
                                     "gateways and special characters can be misread. {}",
                                     phpipam_language_advice));
  const std::string gaps = gaps_of_phpipam(sheet, names, is_phpipam_dump(header.cells));
  if (gaps.empty()) return warn_of_netbox_gaps(names, header.line, findings);
  findings.warn(header.line, fmt::format("this export of phpIPAM lacks {}: to import them, use "
                                         "`ipam import --from-phpipam URL`", gaps));
}

}  // namespace transfer
