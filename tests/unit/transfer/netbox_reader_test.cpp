#include <doctest/doctest.h>

#include <string>

#include "read.hpp"

namespace {

using namespace transfer;

TEST_CASE("a Django fixture: references by number, later ones too, become names") {
  const Read result = read(Format::netbox, R"([
{"model":"ipam.ipaddress","pk":1,"fields":{"address":"10.0.0.5/24","vrf":2,"tenant":5,
 "status":"reserved","dns_name":"web","description":"d","comments":"c","role":""}},
{"model":"ipam.iprange","pk":1,"fields":{"start_address":"10.0.0.10/24",
 "end_address":"10.0.0.19/24","vrf":2,"description":"dhcp","status":"reserved","tenant":5}},
{"model":"ipam.prefix","pk":1,"fields":{"prefix":"10.0.0.0/24","vrf":2,"tenant":5,"role":7,
 "vlan":3,"status":"container","tags":["x"]}},
{"model":"ipam.aggregate","pk":1,"fields":{"prefix":"10.0.0.0/8","rir":1}},
{"model":"ipam.vrf","pk":2,"fields":{"name":"Blue","rd":"65000:1","description":"","tenant":5,
 "import_targets":[1],"export_targets":[],"custom_field_data":{}}},
{"model":"ipam.prefix","pk":2,"fields":{"prefix":"10.0.1.0/24","status":"planned","is_pool":true}},
{"model":"ipam.vlan","pk":3,"fields":{"vid":100,"name":"Data"}},
{"model":"ipam.role","pk":7,"fields":{"name":"Access"}},
{"model":"ipam.rir","pk":1,"fields":{"name":"ARIN"}},
{"model":"tenancy.tenant","pk":5,"fields":{"name":"Initech"}}])");
  REQUIRE(result.errors.empty());
  REQUIRE(result.rows.size() == 10);
  CHECK(std::get<ReservationRow>(result.rows[9].object).reason ==
        "Used by 10.0.0.0/24 in the VRF Blue");
  CHECK(result.rows[6].object == Object(VlanRow{.vid = 100, .name = "Data", .is_implied = true}));
  CHECK(result.rows[0].object == Object(VrfRow{"Blue", "rd 65000:1; tenant Initech"}));
  CHECK(result.rows[1].object ==
        Object(NetworkRow{"Blue", *ipam::parse_prefix("10.0.0.0/24"), "", {"x"}, "container",
                          {{"role", "Access"}, {"tenant", "Initech"}, {"vlan", "100"},
                           {"vlan_name", "Data"}}}));
  CHECK(result.rows[2].object ==
        Object(NetworkRow{.prefix = *ipam::parse_prefix("10.0.1.0/24"),
                          .metadata = {{"status", "planned"}},
                          .is_pool = true}));
  CHECK(result.rows[3].object ==
        Object(NetworkRow{"", *ipam::parse_prefix("10.0.0.0/8"), "", {}, "container",
                          {{"rir", "ARIN"}}}));
  CHECK(result.rows[4].object == Object(ReservationRow{"Blue", *ipam::parse_address("10.0.0.10"),
                                                       *ipam::parse_address("10.0.0.19"),
                                                       "dhcp", {},
                                                       {{"prefix_length", "24"},
                                                        {"status", "reserved"},
                                                        {"tenant", "Initech"}}}));
  const AllocationRow& allocation = std::get<AllocationRow>(result.rows[5].object);
  CHECK(allocation.vrf == "Blue");
  CHECK(allocation.hostname == "web");
  CHECK(allocation.description == "d");
  CHECK(allocation.comments == "c");
  CHECK_FALSE(allocation.has_network);
  CHECK(allocation.metadata ==
        ipam::Metadata{{"prefix_length", "24"}, {"status", "reserved"}, {"tenant", "Initech"}});
  CHECK(result.ignored == std::vector<Ignored>{{"ipam.rir", 1}, {"ipam.vrf.import_targets", 1}});
}

TEST_CASE("answers of the REST API carry what they refer to") {
  const Read result = read(Format::netbox, R"([{"count":1,"next":null,"results":[
{"id":1,"prefix":"10.0.0.0/24","vrf":{"id":2,"name":"Blue"},"tenant":{"name":"Initech"},
 "status":{"value":"active","label":"Active"},"tags":[{"id":1,"name":"prod","slug":"prod"}]}]},
{"results":[{"id":1,"address":"10.0.0.5/24","vrf":"Blue","status":{"value":"active"},
 "dns_name":"web"},{"id":9,"colour":"red"}]}])");
  REQUIRE(result.errors.empty());
  REQUIRE(result.rows.size() == 3);
  CHECK(result.rows[2].object ==
        Object(LabelRow{ipam::LabelKind::tag, "prod", "prod", "", {}, true}));
  CHECK((result.rows[2].netbox_id == ipam::NetboxId{1}));
  CHECK(result.rows[0].object ==
        Object(NetworkRow{"Blue", *ipam::parse_prefix("10.0.0.0/24"), "", {"prod"}, "active",
                          {{"tenant", "Initech"}}}));
  CHECK(std::get<AllocationRow>(result.rows[1].object).hostname == "web");
  CHECK(result.ignored == std::vector<Ignored>{{"other", 1}});
}

TEST_CASE("what an answer of the REST API says is kept: scope, VLAN, device, custom fields") {
  const Read result = read(Format::netbox, R"({"count":2,"next":null,"results":[
{"id":1,"address":"10.0.0.5/24","role":{"value":"vip","label":"VIP"},"custom_fields":{"asset":"x"},
 "assigned_object_type":"dcim.interface","assigned_object_id":12,
 "assigned_object":{"id":12,"name":"eth0","device":{"id":4,"name":"srv-1"}},
 "dns_name":"*.apps.example.com","comments":"one\r\ntwo"},
{"id":2,"prefix":"10.0.0.0/24","scope_type":"dcim.site","scope_id":7,"scope":{"name":"Berlin"},
 "vlan":{"id":3,"vid":120,"name":"office"},"custom_fields":{}}]})");
  REQUIRE(result.errors.empty());
  REQUIRE(result.rows.size() == 2);
  CHECK(std::get<NetworkRow>(result.rows[0].object).metadata ==
        ipam::Metadata{{"site", "Berlin"}, {"vlan", "120"}, {"vlan_name", "office"}});
  const auto& address = std::get<AllocationRow>(result.rows[1].object);
  CHECK(address.metadata == ipam::Metadata{{"asset", "x"}, {"device", "srv-1"},
                                           {"interface", "eth0"}, {"prefix_length", "24"},
                                           {"role", "vip"}});
  CHECK(address.name == "*.apps.example.com");
  CHECK(address.comments == "one\ntwo");
  CHECK(result.ignored.empty());
}

TEST_CASE("VRFs of one name are told apart by their RD") {
  const Read result = read(Format::netbox, R"([
{"model":"ipam.vrf","pk":1,"fields":{"name":"customer","rd":"65000:1"}},
{"model":"ipam.vrf","pk":2,"fields":{"name":"customer","rd":"65000:2"}},
{"model":"ipam.prefix","pk":1,"fields":{"prefix":"10.0.0.0/24","vrf":2}}])");
  REQUIRE(result.rows.size() == 3);
  CHECK(std::get<VrfRow>(result.rows[0].object).name == "customer (65000:1)");
  CHECK(std::get<NetworkRow>(result.rows[2].object).vrf == "customer (65000:2)");
}

TEST_CASE("a VRF whose name would be an id here gets another one") {
  const Read result = read(Format::netbox, R"([
{"model":"ipam.vrf","pk":1,"fields":{"name":"vrf-100","rd":null}},
{"model":"ipam.prefix","pk":1,"fields":{"prefix":"10.0.0.0/24","vrf":1}}])");
  REQUIRE(result.rows.size() == 2);
  CHECK(std::get<VrfRow>(result.rows[0].object).name == "vrf_100");
  CHECK(std::get<NetworkRow>(result.rows[1].object).vrf == "vrf_100");
}

TEST_CASE("an aggregate that is a prefix, too, is one network; tags come by their own records") {
  const Read result = read(Format::netbox, R"([
{"model":"ipam.rir","pk":1,"fields":{"name":"RIPE"}},
{"model":"extras.tag","pk":4,"fields":{"name":"web"}},
{"model":"ipam.aggregate","pk":1,"fields":{"prefix":"198.51.100.0/24","rir":1}},
{"model":"extras.taggeditem","pk":9,"fields":{"tag":4,"content_type":["ipam","prefix"],
 "object_id":7}},
{"model":"ipam.prefix","pk":7,"fields":{"prefix":"198.51.100.0/24","status":"active",
 "description":"Public"}}])");
  REQUIRE(result.rows.size() == 2);
  CHECK(std::get<LabelRow>(result.rows[1].object).name == "web");
  CHECK(std::get<NetworkRow>(result.rows[0].object) ==
        NetworkRow{"", *ipam::parse_prefix("198.51.100.0/24"), "Public", {"web"}, "active",
                   {{"rir", "RIPE"}}});
}

TEST_CASE("comments that are longer than there is room for are cut, and that is counted") {
  const Read result = read(Format::netbox, "[{\"prefix\":\"10.0.0.0/8\",\"description\":\"Office\","
                                           "\"comments\":\"" + std::string(20000, 'x') + "\"}]");
  CHECK(result.only<NetworkRow>().description == "Office");
  CHECK(result.only<NetworkRow>().comments.size() == ipam::comments_bytes_max);
  CHECK(result.ignored == std::vector<Ignored>{{"the complete ipam.prefix.comments", 1}});
}

TEST_CASE("an error names the record and its kind") {
  CHECK(errors_of(Format::netbox, R"([{"model":"ipam.vrf","pk":1,"fields":{"name":"x"}},
{"model":"ipam.prefix","pk":1,"fields":{"prefix":"10.0.0.1/24"}}])")
            .starts_with("2: ipam.prefix: invalid CIDR 10.0.0.1/24"));
}

}  // namespace
