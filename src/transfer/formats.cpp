#include "transfer/formats.hpp"

#include <array>

#include "transfer/devices/readers.hpp"
#include "transfer/dhcp/readers.hpp"
#include "transfer/document_reader.hpp"
#include "transfer/list_reader.hpp"
#include "transfer/plan_formats.hpp"
#include "transfer/table_reader.hpp"

namespace transfer {
namespace {

template <class Reader>
std::unique_ptr<FormatReader> make_default(std::string_view /*head*/) {
  return std::make_unique<Reader>();
}

Match match_table(std::string_view head) {
  return TableReader::is_table(head) ? Match::likely : Match::none;
}

const auto format_table = std::to_array<FormatEntry>({
    // Address plans of ipam and of other IPAM products.
    {Format::prefixes, "prefixes", match_prefix_list, make_default<PrefixReader>},
    {Format::json, "json", match_own_json, make_default<JsonReader>},
    {Format::netbox, "netbox", match_netbox_json, make_netbox_reader},

    // Tables.
    {Format::csv, "csv", match_table, make_default<TableReader>},

    // Workbooks.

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
});

}  // namespace

std::span<const FormatEntry> formats() { return format_table; }

}  // namespace transfer
