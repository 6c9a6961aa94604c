// Tests which settings of a Kea configuration an import stores, and which it reports.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "read.hpp"

using namespace transfer;

namespace {

template <class Kind>
ipam::Metadata imported_kea_metadata(const Read& all, std::size_t row) {
  REQUIRE(all.errors.empty());
  return std::get<Kind>(all.rows.at(row).object).metadata;
}

}  // namespace

TEST_CASE("Kea: a subnet stores the settings that it has or inherits, and a host its own") {
  const Read all = read(Format::kea, R"({"Dhcp4": {
    "shared-networks": [{"subnet4": [{"subnet": "10.0.0.0/24", "valid-lifetime": 600,
      "reservations": [{"ip-address": "10.0.0.5", "boot-file-name": "own.efi",
                        "next-server": "0.0.0.0"}]}],
      "next-server": "10.9.0.9", "boot-file-name": "all.efi",
      "option-data": [{"code": 42, "csv-format": false, "data": "0A090001"}]}],
    "subnet4": [{"subnet": "10.0.1.0/24", "option-data": [{"name": "domain-name", "data": "lab"}]}],
    "valid-lifetime": 3600,
    "option-data": [{"name": "domain-name-servers", "data": "10.9.0.53,10.9.1.53"}]}})");
  CHECK(imported_kea_metadata<NetworkRow>(all, 0) ==
        ipam::Metadata{{"dhcp.boot-file", "all.efi"},
                       {"dhcp.dns", "10.9.0.53 10.9.1.53"},
                       {"dhcp.lease", "600"},
                       {"dhcp.next-server", "10.9.0.9"},
                       {"dhcp.ntp", "10.9.0.1"}});
  CHECK(imported_kea_metadata<NetworkRow>(all, 1) ==
        ipam::Metadata{
            {"dhcp.dns", "10.9.0.53 10.9.1.53"}, {"dhcp.domain", "lab"}, {"dhcp.lease", "3600"}});
  CHECK(imported_kea_metadata<AllocationRow>(all, 2) ==
        ipam::Metadata{{"dhcp.boot-file", "own.efi"}});
  CHECK(all.ignored.empty());
}

TEST_CASE("Kea: a setting that the plan cannot hold is ignored, and hides the outer one") {
  const Read all = read(Format::kea, R"({"Dhcp4": {"valid-lifetime": 3600,
    "client-classes": [{"name": "phones", "option-data": [{"code": 42, "data": "10.9.0.2"}]}],
    "option-data": [{"code": 42, "data": "10.9.0.1"}, {"code": 6, "data": "10.9.0.53"}],
    "subnet4": [{"subnet": "10.0.0.0/24", "valid-lifetime": 30, "boot-file-name": "a b",
      "option-data": [{"code": 6, "never-send": true}]}]}})");
  CHECK(imported_kea_metadata<NetworkRow>(all, 0).empty());
  for (const char* const kind : {"valid-lifetime", "boot-file-name", "option-data of a subnet"})
    CHECK(std::ranges::count(all.ignored, kind, &Ignored::kind) == 1);
}

TEST_CASE("Kea: an IPv6 subnet gets the DHCP settings of its family") {
  const Read all = read(Format::kea, R"({"Dhcp6": {
    "option-data": [{"code": 23, "data": "2001:DB8::53"}, {"code": 6, "data": "10.0.0.53"}],
    "subnet6": [{"subnet": "2001:db8::/64", "valid-lifetime": 600}]}})");
  CHECK(imported_kea_metadata<NetworkRow>(all, 0) ==
        ipam::Metadata{{"dhcp.dns", "2001:db8::53"}, {"dhcp.lease", "600"}});
}

TEST_CASE("Kea: an option that also has a value for a class is not copied to subnets") {
  const Read all = read(Format::kea, R"({"Dhcp4": {"subnet4": [{"subnet": "10.0.0.0/24"}],
    "option-data": [{"code": 6, "data": "10.9.0.2", "client-classes": ["phones"]},
                    {"code": 6, "data": "10.9.0.1"}]}})");
  CHECK(imported_kea_metadata<NetworkRow>(all, 0).empty());
}
