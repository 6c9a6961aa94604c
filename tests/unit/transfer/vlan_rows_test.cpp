// Tests VLAN rows, label rows and the links from networks to VLANs in each file format.
#include <doctest/doctest.h>

#include "read.hpp"
#include "transfer/export/writer.hpp"
#include "transfer/rows/plan.hpp"

using namespace transfer;

namespace {

const ipam::Metadata& network_metadata(const Read& file, std::size_t row) {
  return std::get<NetworkRow>(file.rows.at(row).object).metadata;
}

}  // namespace

TEST_CASE("VLANs, labels and an empty VLAN group are read as they were written") {
  const std::vector<Object> objects = {
      LabelRow{ipam::LabelKind::vlan_group, "Core, 1", "core", "d", {{"vid_ranges", "1-9"}}},
      VlanRow{"Core, 1", 4094, "=x", ipam::VlanStatus::reserved, "d", {"a"}, {{"group", "g"}}},
      VlanRow{.vid = 7, .metadata = {{"site", "Oslo"}}},
      NetworkRow{.prefix = *ipam::parse_prefix("10.0.0.0/24"),
                 .metadata = {{"customer", "A"}, {"site", "Oslo"}, {"vlan", "7"},
                              {"vlan_group", ""}}}};
  for (const ExportFormat format : {ExportFormat::csv, ExportFormat::json}) {
    Writer writer(format);
    writer.table().add_catalog();
    std::string text;
    writer.begin(text);
    for (const Object& object : objects) writer.write(text, object);
    std::vector<Object> found;
    for (const Row& row : read(Format::automatic, text).rows) found.push_back(row.object);
    CHECK_MESSAGE((found == objects), text);
  }
}

TEST_CASE("labels are arranged before VLANs, and VLANs before networks") {
  std::vector<Row> rows = {{1, NetworkRow{.prefix = *ipam::parse_prefix("10.0.0.0/8")}},
                           {2, VlanRow{}},
                           {3, LabelRow{}}};
  arrange(rows);
  CHECK(rows[0].position == 3);
  CHECK(rows[1].position == 2);
}

TEST_CASE("invalid VLAN and label rows are rejected with the reason") {
  CHECK(errors_of(Format::json, R"({"type":"vlan","vid":4095})") ==
        "1: vid: a VLAN needs a VID from 1 to 4094, not \"4095\"\n");
  CHECK(errors_of(Format::csv, "type,vid,status\nvlan,5,odd\n").starts_with("2: status: "));
  CHECK(errors_of(Format::json, R"({"type":"label","name":"x"})").starts_with("1: kind: "));
}

TEST_CASE("a VLAN without a subnet in a spreadsheet becomes a VLAN row") {
  const Read sheet = read(Format::csv, "VLAN ID,VLAN Name,Subnet,Site,Customer,Type,Status\n"
                                       "10,Office,10.0.0.0/24,Oslo,Acme,VLAN,\n"
                                       "20,Spare,-,Oslo,,,Planned\n"
                                       "30,,,Oslo,,,Free\n"
                                       "Total,,,,,,\n");
  REQUIRE(sheet.rows.size() == 2);
  CHECK(network_metadata(sheet, 0).at("vlan_name") == "Office");
  CHECK(network_metadata(sheet, 0).at("tenant") == "Acme");
  CHECK(network_metadata(sheet, 0).at("customer") == "Acme");
  CHECK(sheet.rows[1].object ==
        Object(VlanRow{"Oslo", 20, "Spare", {}, "", {}, {{"site", "Oslo"}, {"status", "Planned"}},
                       true}));
  CHECK(sheet.ignored.size() == 2);
  CHECK(read(Format::automatic, "VLAN,VLAN Name,VLAN Group\n5.0,Voice,Core\n").only<VlanRow>() ==
        VlanRow{"Core", 5, "Voice"});
}

TEST_CASE("phpIPAM groups VLANs by L2 domain and not by location") {
  const Read vlans = read(Format::automatic, "Name,Number,Domain,Description\n"
                                             "a,10,default,\nb,10,lab,\n");
  REQUIRE(vlans.rows.size() == 2);
  CHECK(vlans.rows[0].object == Object(VlanRow{"", 10, "a"}));
  CHECK(vlans.rows[1].object == Object(VlanRow{"lab", 10, "b"}));
  const Read subnets = read(Format::phpipam, "Subnet,VLAN,Domain,Location\n"
                                             "10.0.0.0/24,10,,Oslo\n10.0.1.0/24,10,lab,Oslo\n");
  CHECK(network_metadata(subnets, 0).at("site") == "Oslo");
  CHECK(network_metadata(subnets, 0).at("vlan_group").empty());
  CHECK(network_metadata(subnets, 1).at("vlan_group") == "lab");
}

TEST_CASE("a MAC column accepts groups without leading zeros") {
  CHECK(read(Format::csv, "ip,MAC\n10.0.0.1,0:1C:4:a:b:c\n").only<AllocationRow>().metadata ==
        ipam::Metadata{{"mac", "00:1c:04:0a:0b:0c"}});
}

TEST_CASE("NetBox's CSV exports give VLANs and link prefixes to them") {
  CHECK(read(Format::automatic, "VID,Name,Site,Group,Prefixes,Tenant,Status,Role,Description\n"
                                "16,Clients,Oslo,Core,10.0.0.0/24,,Reserved,Access,\n")
            .only<VlanRow>() == VlanRow{"Core", 16, "Clients", ipam::VlanStatus::reserved, "", {},
                                        {{"role", "Access"}, {"site", "Oslo"}}});
  const Read prefixes = read(Format::netbox, "Prefix,Scope Type,Scope,VLAN,VLAN Group\n"
                                             "10.0.0.0/24,dcim.site,Oslo,Clients (16),Core\n");
  CHECK(network_metadata(prefixes, 0).at("site") == "Oslo");
  CHECK(network_metadata(prefixes, 0).at("vlan_group") == "Core");
}

TEST_CASE("NetBox's records give VLANs and labels") {
  const Read file = read(Format::netbox, R"json([
{"model":"ipam.prefix","pk":1,"fields":{"prefix":"10.0.0.0/24","site":1,"vlan":1}},
{"model":"ipam.prefix","pk":2,"fields":{"prefix":"10.0.1.0/24","site":1,"vlan":2}},
{"model":"ipam.vlan","pk":1,"fields":{"vid":100,"name":"a","group":1}},
{"model":"ipam.vlan","pk":2,"fields":{"vid":100,"name":"b"}},
{"model":"dcim.site","pk":1,"fields":{"name":"Oslo","slug":"oslo","status":"active"}},
{"model":"ipam.vlangroup","pk":1,"fields":{"name":"Core","slug":"c","vid_ranges":
 "[\"{\\\"bounds\\\": \\\"[)\\\", \\\"lower\\\": \\\"100\\\", \\\"upper\\\": \\\"200\\\"}\"]"}},
{"id":2,"url":"http://n/api/ipam/vlan-groups/2/","name":"Edge","slug":"edge","vlan_count":3,
 "vid_ranges":[[100,199],[300,399]]}])json");
  REQUIRE(file.rows.size() == 7);
  CHECK(network_metadata(file, 0).at("vlan_group") == "Core");
  CHECK(network_metadata(file, 1).at("vlan_group").empty());
  CHECK(std::get<VlanRow>(file.rows[2].object).group == "Core");
  constexpr auto group = ipam::LabelKind::vlan_group;
  CHECK(file.rows[5].object ==
        Object(LabelRow{group, "Core", "c", "", {{"vid_ranges", "100-199"}}, true}));
  CHECK(file.rows[6].object ==
        Object(LabelRow{group, "Edge", "edge", "", {{"vid_ranges", "100-199,300-399"}}, true}));
  CHECK(file.ignored.empty());
}
