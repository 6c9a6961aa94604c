// Tests that an import with on_conflict=update keeps the values that a person entered. Neither a
// DHCP lease in the file nor a value that the file reader generated may overwrite them.
#include "both_apis.hpp"
#include "transfer/export/writer.hpp"
#include "transfer/reader.hpp"

using namespace api_test;

namespace {

http::Response update_from(World& world, const std::string& query, std::string body) {
  http::Response response = world.perform(request(
      http::Method::post, "import?on_conflict=update&" + query, std::move(body), "text/plain"));
  REQUIRE_MESSAGE(response.status == 200, response.body);
  return response;
}

// Converts the file to JSON rows, as `ipam import` does.
std::string as_client_sends(const std::string& file) {
  transfer::Reader reader(transfer::Format::automatic, ipam::operations_max);
  reader.feed(file);
  reader.finish();
  std::string rows;
  const transfer::Writer writer(transfer::ExportFormat::json);
  for (const transfer::Row& row : reader.take_rows())
    writer.write(rows, row.object, row.resets, row.hints);
  return rows;
}

struct DocumentedWorld : World {
  DocumentedWorld() {
    succeed(*this, post("networks", R"({"cidr":"10.9.0.0/24","description":"Reception"})"));
    succeed(*this, post("allocations", R"({"network_id":"net-1","ip":"10.9.0.8",)"
                                       R"("hostname":"plotter","description":"Room 4"})"));
    succeed(*this, post("networks/net-1/reservations",
                        R"({"start":"10.9.0.100","end":"10.9.0.150","reason":"Visitors"})"));
  }
  void check_unchanged() {
    const http::Response host = perform(get("allocations/alloc-1"));
    CHECK(text_at(host, "hostname") == "plotter");
    CHECK(text_at(host, "description") == "Room 4");
    CHECK_FALSE(state.allocation(ipam::AllocationId(1)).value().expires_at);
    CHECK(state.network(ipam::NetworkId(1))->description == "Reception");
    CHECK(state.reservation(ipam::ReservationId(1))->reason == "Visitors");
  }
};

constexpr const char* files_with_derived_values[] = {
    "4102444800 02:00:00:00:00:08 10.9.0.8 hp1234 *\n",
    "lease 10.9.0.8 {\n  ends epoch 4102444800;\n  binding state active;\n"
    "  client-hostname \"hp1234\";\n}\n",
    "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,hostname,state\n"
    "10.9.0.8,02:00:00:00:00:08,,3600,4102444800,1,hp1234,0\n",
    "IPAddress,ScopeId,HostName,AddressState,LeaseExpiryTime\n"
    "10.9.0.8,10.9.0.0,hp1234,Active,2100-01-01T00:00:00Z\n",
    "IP,Hostname,Lease End\n10.9.0.8,hp1234,2100-01-01T00:00:00Z\n",
    "subnet 10.9.0.0 netmask 255.255.255.0 {\n  range 10.9.0.100 10.9.0.150;\n}\n"
    "host entry-17 { fixed-address 10.9.0.8; }\n",
    "# 2026-01-05 10:00:00 by RouterOS 7.15\n/ip address\nadd address=10.9.0.1/24 "
    "interface=ether2\n"
    "add address=10.9.0.8/24 interface=ether2\n/ip pool\nadd name=p ranges=10.9.0.100-10.9.0.150\n",
    "config interface 'lan'\n\toption proto 'static'\n\toption ipaddr '10.9.0.1'\n"
    "\toption netmask '255.255.255.0'\n",
    "<pfsense><interfaces><opt1><if>em1</if><ipaddr>10.9.0.1</ipaddr><subnet>24</subnet></opt1>"
    "</interfaces></pfsense>\n",
    R"({"Subnets":[{"CidrBlock":"10.9.0.0/24","SubnetId":"subnet-1","VpcId":"vpc-1"}]})",
    "hp1234 (10.9.0.8) at 02:00:00:00:00:08 [ether] on eth0\n",
    "Subnet,DHCP Range\n10.9.0.0/24,10.9.0.100-10.9.0.150\n",
};

}  // namespace

TEST_CASE("no reader replaces entered values with a lease or with a text that it made up") {
  for (const std::string file : files_with_derived_values)
    for (const ipam::CommandVersion version : std::array<ipam::CommandVersion, 3>{3, 4, 5}) {
      CAPTURE(file);
      CAPTURE(static_cast<int>(version));
      DocumentedWorld world;
      world.rules = world.version = version;
      const std::string preview = update_from(world, "format=auto&dry_run=true", file).body;
      for (const char* entered : {"plotter", "Room 4", "Reception", "Visitors", "expires_at\":"})
        CHECK_MESSAGE(preview.find(entered) == std::string::npos, preview);
      CHECK(text_at(update_from(world, "format=auto", file), "refused") == "[]");
      world.check_unchanged();
      update_from(world, "format=json", as_client_sends(file));
      world.check_unchanged();
    }
}

TEST_CASE("a lease fills empty fields and replaces an earlier lease") {
  DocumentedWorld world;
  succeed(world, post("allocations", R"({"network_id":"net-1","ip":"10.9.0.9"})"));
  update_from(world, "format=auto",
              "4102444800 02:00:00:00:00:09 10.9.0.9 scanner *\n"
              "4102444800 02:00:00:00:00:0a 10.9.0.101 first *\n");
  update_from(world, "format=auto", "4102448400 02:00:00:00:00:0b 10.9.0.101 second *\n");
  const ipam::Allocation fixed = world.state.allocation(ipam::AllocationId(2)).value();
  CHECK((fixed.hostname == "scanner" && !fixed.expires_at));
  const ipam::Allocation lease = world.state.allocation(ipam::AllocationId(3)).value();
  CHECK((lease.hostname == "second" && lease.expires_at == 4102448400000));
}

TEST_CASE("values that a file states still replace the existing ones") {
  DocumentedWorld world;
  update_from(world, "format=csv", "ip,hostname,expires_at\n10.9.0.8,new,2100-01-01T00:00:00Z\n");
  const ipam::Allocation host = world.state.allocation(ipam::AllocationId(1)).value();
  CHECK((host.hostname == "new" && host.expires_at));
  update_from(world, "format=auto",
              "# 2026-01-05 10:00:00 by RouterOS 7.15\n/ip address\n"
              "add address=10.9.0.1/24 comment=Lobby interface=ether2\n");
  CHECK(world.state.network(ipam::NetworkId(1))->description == "Lobby");
}
