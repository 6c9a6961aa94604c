// Tests VLANs that take their name from a network, and references between labels, in both APIs.
#include "both_apis.hpp"
#include "ipam/index/catalog/catalog.hpp"

using namespace api_test;

namespace {

constexpr const char* subnet_sheet =
    "Site,VLAN,VLAN Name,Subnet\nOslo,5,cameras,10.5.0.0/24\nOslo,6,phones,10.6.0.0/24\n";

http::Request upload(const std::string& query, std::string body) {
  return request(http::Method::post, "import?" + query, std::move(body), "text/plain");
}
http::Request change(std::string target, std::string body) {
  return request(http::Method::patch, std::move(target), std::move(body));
}
http::Request to_netbox(http::Request native) {
  native.path.erase(native.path.find("/v1"), 3);
  return native;
}

// Lists the VLANs as "group/vid=name", with a question mark after an implicit one.
std::string vlans_seen(World& world, const api::Caller& caller = {}) {
  std::string text;
  const boost::json::value list = parsed(world.perform(api::route(get("vlans"), caller)));
  for (const boost::json::value& vlan : list.as_array())
    text +=
        fmt::format("{}/{}={}{} ", vlan.at("group").as_string().c_str(), vlan.at("vid").as_int64(),
                    vlan.at("name").as_string().c_str(), vlan.at("implicit").as_bool() ? "?" : "");
  return text;
}

std::string metadata_at(World& world, const char* target) {
  return text_at(world.perform(get(target)), "metadata");
}

// Performs the write, and returns the request that undoes it.
http::Request written(World& world, const http::Request& write) {
  succeed(world, write);
  return post(fmt::format("revisions/{}/undo", world.revision().value()));
}

std::string events_of_last_write(World& world) {
  const http::Response response =
      world.perform(get(fmt::format("watch?since={}", world.revision().value() - 1)));
  std::string text;
  for (std::size_t before = 1; std::exchange(before, text.size()) != text.size();)
    response.stream->next([&text](const http::BodySource::Piece& piece) { text += piece.bytes; });
  response.stream->cancel();
  return text;
}

// A World in which the teams red and blue each have a network in the same VLAN, and give that VLAN
// different names. Red's network is the older one.
struct SharedVlanWorld : World {
  api::Caller blue{"blue", ipam::Role::editor, {ipam::VrfId(3)}, {}};

  SharedVlanWorld() {
    succeed(*this, upload("format=csv",
                          "VRF,Subnet,Site,VLAN,VLAN Name\nred,10.1.0.0/24,Oslo,5,secret\n"));
    succeed(*this,
            upload("format=csv", "VRF,Subnet,Site,VLAN,VLAN Name\nblue,10.2.0.0/24,Oslo,5,ours\n"));
    REQUIRE(state.vrf(std::string("blue"))->id == blue.vrfs.front());
  }
  void check_nothing_leaked() {
    CHECK(succeed(*this, get("networks/net-2")).find("secret") == std::string::npos);
    CHECK(vlans_seen(*this, blue).ends_with("=ours "));
    const http::Response listed = perform(netbox::route(to_netbox(get("ipam/vlans/")), blue));
    CHECK(listed.body.find("ours") != std::string::npos);
    CHECK(listed.body.find("secret") == std::string::npos);
  }
};

}  // namespace

TEST_CASE("a named VLAN keeps its name and its VID when networks join and leave") {
  for (const ipam::CommandVersion stored_by : std::array<ipam::CommandVersion, 3>{2, 3, 4}) {
    CAPTURE(static_cast<int>(stored_by));
    World world;
    world.rules = world.version = stored_by;
    succeed(world, upload("format=csv", subnet_sheet));
    world.rules = world.version = ipam::command_version_latest;
    succeed(world, change("networks/net-1", R"({"vlan":6})"));
    CHECK(vlans_seen(world) == "Oslo/5=cameras Oslo/6=phones ");
    succeed(world, del("networks/net-1"));
    succeed(world, del("networks/net-2"));
    CHECK(text_at(world.perform(post("vlans", R"({"group":"Oslo","vid":5})")), "reason") ==
          "VLAN_EXISTS");
    succeed(world, change("labels/label-1", R"({"name":"Bergen"})"));
    CHECK(vlans_seen(world) == "Bergen/5=cameras Bergen/6=phones ");
    succeed(world, del("vlans/vlan-1"));
    CHECK(vlans_seen(world) == "Bergen/6=phones ");
  }
}

TEST_CASE("command version 3 still deletes a named VLAN with its last network") {
  World world;
  world.rules = world.version = 3;
  succeed(world, upload("format=csv", subnet_sheet));
  succeed(world, del("networks/net-1"));
  CHECK(vlans_seen(world) == "Oslo/6=phones ");
}

TEST_CASE("an imported VLAN name is stored once, and a rename updates it") {
  World world;
  succeed(world, upload("format=csv", subnet_sheet));
  succeed(world, change("vlans/vlan-1", R"({"name":"video"})"));
  CHECK(metadata_at(world, "networks/net-1") ==
        R"({"site":"Oslo","vlan":"5","vlan_name":"video"})");
  succeed(world, upload("format=csv", "Site,VLAN,VLAN Name\nOslo,6,voice\n"));
  CHECK(metadata_at(world, "networks/net-2") ==
        R"({"site":"Oslo","vlan":"6","vlan_name":"voice"})");
}

TEST_CASE("a team never sees the VLAN name of another VRF") {
  SharedVlanWorld world;
  CHECK(vlans_seen(world) == "Oslo/5=secret ");
  SUBCASE("after it links its network by id") {
    succeed(world, change("networks/net-2", R"({"vlan":"vlan-1"})"));
  }
  SUBCASE("after an edit that keeps the name") {
    succeed(world, change("vlans/vlan-1", R"({"vid":9,"name":"secret","description":"d"})"));
  }
  SUBCASE("after the other team has left") { succeed(world, del("networks/net-1")); }
  SUBCASE("after a rename was undone") {
    const http::Request undo = written(world, change("vlans/vlan-1", R"({"name":"shared"})"));
    CHECK(vlans_seen(world, world.blue) == "Oslo/5=shared ");
    succeed(world, change("vlans/vlan-1", R"({"description":"later"})"));
    succeed(world, undo);
  }
  world.check_nothing_leaked();
}

TEST_CASE("an export keeps a named VLAN, and keeps its name private") {
  for (const std::string format : {"json", "csv"}) {
    SharedVlanWorld world;
    succeed(world, del("networks/net-1"));
    const std::string file = succeed(world, get("export?format=" + format));
    World copy;
    succeed(copy, upload("format=" + format, file));
    CHECK(without_stamps(succeed(copy, get("export?format=" + format))) == without_stamps(file));
    CHECK(vlans_seen(copy) == "Oslo/5=secret ");
    const api::Caller blue{"b", ipam::Role::editor, {copy.state.vrf(std::string("blue"))->id}, {}};
    CHECK(vlans_seen(copy, blue) == "Oslo/5=ours ");
    const auto again = copy.perform(upload("on_conflict=update&format=" + format, file));
    CHECK(text_at(again, "created") + text_at(again, "updated") == "00");
  }
}

TEST_CASE("undoing an import removes its named VLANs unless they are used or were edited") {
  World world;
  const http::Request undo = written(world, upload("format=csv", subnet_sheet));
  CHECK(events_of_last_write(world).find("vlan_put") != std::string::npos);
  std::string expected;
  SUBCASE("untouched") {}
  SUBCASE("used") {
    succeed(world, post("networks", R"({"cidr":"10.7.0.0/24","vlan":"vlan-2"})"));
    expected = "Oslo/6=phones ";
  }
  SUBCASE("edited") {
    succeed(world, change("vlans/vlan-1", R"({"description":"cabled"})"));
    expected = "Oslo/5=cameras ";
  }
  const http::Request redo = written(world, undo);
  CHECK(vlans_seen(world) == expected);
  CHECK(events_of_last_write(world).find("vlan_deleted") != std::string::npos);
  CHECK(world.state.catalog().labels().size() == (expected.empty() ? 0 : 1));
  succeed(world, redo);
  CHECK(world.state.catalog().vlans().size() == 2);
}

TEST_CASE("watchers learn that an undo has made a VLAN or a label implicit again") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24","vlan":7,"tags":["t"]})"));
  for (const auto& [write, type] :
       {std::pair{change("vlans/vlan-1", R"({"status":"reserved"})"), "vlan_deleted"},
        {change("networks/net-1", R"({"metadata":{"vlan_name":"lab"}})"), "vlan_deleted"},
        {change("labels/label-1", R"({"description":"d"})"), "label_deleted"}}) {
    succeed(world, written(world, write));
    CHECK(events_of_last_write(world).find(type) != std::string::npos);
    CHECK(vlans_seen(world) == "/7=? ");
  }
}

TEST_CASE("references between labels follow a rename and prevent a deletion in both APIs") {
  World world;
  succeed(world,
          post("networks", R"({"cidr":"10.0.0.0/24","tags":["eu"],"metadata":{"tenant":"Ames"}})"));
  succeed(world, post("labels", R"({"kind":"site","name":"Oslo",)"
                                R"("metadata":{"tenant":"Ames","tags":"eu;north"}})"));
  succeed(world, post("labels", R"({"kind":"vlan_group","name":"g","metadata":{"site":"Oslo"}})"));
  succeed(world, del("networks/net-1"));
  succeed(world, change("labels/label-1", R"({"name":"e;u"})"));
  succeed(world, to_netbox(change("tenancy/tenants/2/", R"({"name":"Bell"})")));
  const http::Request undo = written(world, change("labels/label-3", R"({"name":"Bergen"})"));
  CHECK(metadata_at(world, "labels/label-3") ==
        R"({"tags":"[\"e;u\",\"north\"]","tenant":"Bell"})");
  CHECK(metadata_at(world, "labels/label-4") == R"({"site":"Bergen"})");
  for (const char* used : {"labels/label-1", "labels/label-2", "labels/label-3"})
    CHECK(text_at(world.perform(del(used)), "reason") == "LABEL_IN_USE");
  CHECK(send(world, to_netbox(del("tenancy/tenants/2/"))).status == 409);
  succeed(world, undo);
  CHECK(metadata_at(world, "labels/label-4") == R"({"site":"Oslo"})");
}

TEST_CASE("an implicit label stays while another label refers to it, also through an export") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24","metadata":{"tenant":"Ames"}})"));
  succeed(world, post("labels", R"({"kind":"site","name":"Oslo","metadata":{"tenant":"Ames"}})"));
  succeed(world, del("networks/net-1"));
  World copy;
  succeed(copy, upload("format=json", succeed(world, get("export?format=json"))));
  for (World* const one : {&world, &copy})
    CHECK(one->state.catalog().labels().find_name(ipam::LabelKind::tenant, "Ames"));
  succeed(world, del("labels/label-2"));
  CHECK(world.state.catalog().labels().size() == 0);
}
