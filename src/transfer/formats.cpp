#include "transfer/formats.hpp"

#include <array>

#include "transfer/devices/readers.hpp"
#include "transfer/dhcp/readers.hpp"
#include "transfer/documents/document_reader.hpp"
#include "transfer/plan_formats.hpp"
#include "transfer/syntax/line_reader.hpp"
#include "transfer/tables/markdown_reader.hpp"
#include "transfer/tables/table_reader.hpp"
#include "transfer/workbook/workbook_reader.hpp"

namespace transfer {
namespace {

template <class Reader>
std::unique_ptr<FormatReader> make_default(std::string_view /*head*/) {
  return std::make_unique<Reader>();
}

const auto format_table = std::to_array<FormatEntry>({
    // Address plans of ipam and of other IPAM products.
    {Format::prefixes, "prefixes", match_prefix_list, make_default<PrefixReader>},
    {Format::json, "json", match_own_json, make_default<JsonReader>},
    {Format::netbox, "netbox", match_netbox_json, make_netbox_reader},

    // Tables.
    {Format::csv, "csv", TableReader::match, make_default<TableReader>},
    // This format is never detected, because the csv format already recognizes phpIPAM's columns.
    // Users can still select it by name.
    {Format::phpipam, "phpipam", [](std::string_view) { return Match::none; },
     [](std::string_view) -> std::unique_ptr<FormatReader> {
       return std::make_unique<TableReader>(TableDialect::phpipam);
     }},
    {Format::markdown, "markdown", MarkdownReader::match, make_default<MarkdownReader>},

    // Workbooks.
    {Format::xlsx, "xlsx", workbook::match_xlsx, make_default<workbook::WorkbookReader>, true},
    {Format::ods, "ods", workbook::match_ods, make_default<workbook::WorkbookReader>, true},
    {Format::xls, "xls", workbook::match_xls, make_default<workbook::WorkbookReader>, true},

    // Hosts files and DHCP servers on Unix.
    {Format::hosts, "hosts", dhcp::match_hosts, dhcp::make_hosts},
    {Format::dnsmasq, "dnsmasq", dhcp::match_dnsmasq, dhcp::make_dnsmasq},
    {Format::dhcpd, "dhcpd", dhcp::match_dhcpd, dhcp::make_dhcpd},
    {Format::kea, "kea", dhcp::match_kea, dhcp::make_kea},

    // Other servers, clouds and routers.
    {Format::windows_dhcp, "windows-dhcp", devices::match_windows_dhcp,
     devices::make_whole_file<devices::read_windows_dhcp>},
    {Format::zone, "zone", devices::match_zone, devices::make_whole_file<devices::read_zone>},
    {Format::aws, "aws", devices::match_aws, devices::make_aws},
    {Format::azure, "azure", devices::match_azure, devices::make_azure},
    {Format::gcp, "gcp", devices::match_gcp, devices::make_gcp},
    {Format::pfsense, "pfsense", devices::match_pfsense,
     devices::make_whole_file<devices::read_pfsense>},
    {Format::mikrotik, "mikrotik", devices::match_mikrotik,
     devices::make_whole_file<devices::read_mikrotik>},
    {Format::openwrt, "openwrt", devices::match_openwrt,
     devices::make_whole_file<devices::read_openwrt>},
    {Format::neighbors, "neighbors", devices::match_neighbors,
     devices::make_whole_file<devices::read_neighbors>},
    {Format::nmap, "nmap", devices::match_nmap, devices::make_whole_file<devices::read_nmap>},
});

}  // namespace

std::span<const FormatEntry> formats() { return format_table; }

}  // namespace transfer
