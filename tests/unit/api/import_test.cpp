#include <doctest/doctest.h>

#include "harness.hpp"

using namespace api_test;

namespace {

http::Request import(const std::string& query, std::string body) {
  return request(http::Method::post, "import?" + query, std::move(body), "text/plain");
}

std::string report(int created, int skipped) {
  return "{\"created\":" + std::to_string(created) + ",\"updated\":0,\"unchanged\":0,\"skipped\":" +
         std::to_string(skipped) + ",\"refused\":[],\"ignored\":[]}";
}

// The report without the members that say how the file was read.
std::string counts_of(const http::Response& response) {
  return response.body.substr(0, response.body.find(",\"format\":")) + "}";
}

}  // namespace

TEST_CASE("a list of prefixes is imported, and what is there already skipped") {
  World world;
  const auto first = world.perform(import("format=prefixes", "10.0.0.0/8\n# x\n2001:db8::/32\n"));
  CHECK(first.status == 200);
  CHECK(counts_of(first) == report(2, 0));
  const auto again = world.perform(
      import("format=prefixes&on_conflict=skip", "10.0.0.0/8\n10.1.0.0/16\n"));
  CHECK(counts_of(again) == report(1, 1));
  CHECK(world.state.network_count() == 3);
}

TEST_CASE("without on_conflict=skip a piece is all or nothing, and the place is said") {
  World world;
  world.perform(import("format=prefixes", "10.0.0.0/8"));
  struct Case {
    const char* query;
    const char* body;
    int status;
    const char* reason;
    const char* position;
  };
  for (const Case& c :
       {Case{"format=prefixes", "11.0.0.0/8\n\n10.0.0.0/8", 409, "NETWORK_EXISTS", "3"},
        Case{"format=prefixes", "11.0.0.0/8\nten", 400, "INVALID_ARGUMENT", "2"},
        Case{"format=csv", "cidr,ip\n11.0.0.0/8,\n12.0.0.0/8,12.0.0.1\n", 404,
             "NETWORK_NOT_FOUND", "3"}}) {
    CAPTURE(c.body);
    const auto answer = world.perform(import(c.query, c.body));
    CHECK(answer.status == c.status);
    CHECK(text_at(answer, "reason") == c.reason);
    CHECK(text_at(answer, "position") == c.position);
    CHECK(text_at(answer, "detail").starts_with("nothing was imported: at "));
  }
  CHECK(world.state.network_count() == 1);
}

TEST_CASE("all that is wrong in a file is told at once, with its lines") {
  World world;
  const auto answer = world.perform(
      import("format=csv", "cidr,status,tags\n10.0.0.0/33,,\n10.0.0.0/8,activ,\n11.0.0.0/8,,\n"));
  CHECK(answer.status == 400);
  const boost::json::value said = parsed(answer);
  const auto& errors = said.at("errors").as_array();
  REQUIRE(errors.size() == 2);
  CHECK(errors[0].at("position").as_int64() == 2);
  CHECK(errors[1].at("position").as_int64() == 3);
  CHECK(std::string(errors[1].at("detail").as_string()).find("\"activ\"") != std::string::npos);
  CHECK(world.state.network_count() == 0);
}

TEST_CASE("rows may come in any order, and VRFs that they name are made") {
  World world;
  const std::string csv = "cidr,ip,vrf\n,10.0.0.5,blue\n10.0.0.0/24,,blue\n10.0.0.0/8,,blue\n";
  CHECK(counts_of(world.perform(import("format=auto", csv))) == report(4, 0));
  CHECK(text_at(world.perform(get("vrfs/blue")), "network_count") == "2");
  CHECK(counts_of(world.perform(import("format=csv&on_conflict=skip", csv))) == report(0, 3));
}

TEST_CASE("an address whose row names a missing network does not land in another one") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/8"})")).status == 201);
  const std::string csv = "cidr,ip\n10.20.1.0/24,10.20.1.5\n,10.20.1.6\n";
  const auto refused = world.perform(import("format=csv", csv));
  CHECK(text_at(refused, "reason") == "NETWORK_NOT_FOUND");
  const boost::json::value said = parsed(world.perform(import("format=csv&on_conflict=skip", csv)));
  CHECK(said.at("created").as_int64() == 1);
  REQUIRE(said.at("refused").as_array().size() == 1);
  CHECK(said.at("refused").as_array()[0].at("position").as_int64() == 2);
  // A narrower one will do: the one that is named may have been split.
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.20.1.128/25"})")).status == 201);
  CHECK(counts_of(world.perform(import("format=csv", "cidr,ip\n10.20.1.0/24,10.20.1.200\n"))) ==
        report(1, 0));
}

TEST_CASE("a network that a file only implies is made where it is missing, and else left alone") {
  World world;
  const auto hosts = [](const std::string& host) {
    return "10.0.0.0/24 - Office,\nip address,hostname\n" + host + ",web\n";
  };
  CHECK(counts_of(world.perform(import("format=csv", hosts("10.0.0.5")))) == report(2, 0));
  CHECK(text_at(world.perform(get("networks/net-1")), "description") == "Office");
  CHECK(counts_of(world.perform(import("format=csv", hosts("10.0.0.6")))) == report(1, 0));
  const std::string lines = "{\"cidr\":\"10.0.1.0/24\",\"implied\":true}\n";
  CHECK(counts_of(world.perform(import("format=json", lines + lines))) == report(1, 0));
  CHECK(world.perform(import("format=json", lines + "{\"cidr\":\"10.0.1.0/24\"}\n")).status == 409);
}

TEST_CASE("the router that a file names for an existing network is reserved") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})")).status == 201);
  const std::string file = "dhcp-range=10.0.0.0,static,255.255.255.0\ndhcp-option=3,10.0.0.1\n";
  for (int i = 0; i < 2; ++i) CHECK(world.perform(import("format=dnsmasq", file)).status == 200);
  CHECK(world.state.reservation_count() == 1);
  CHECK(world.state.reservation_of(*ipam::parse_address("10.0.0.1")) != nullptr);
}

TEST_CASE("a title gives its gateway to the network that another row creates") {
  World world;
  const std::string file = "cidr,description\n10.0.0.0/24,Office\n\n10.0.0.0/24 GW: 10.0.0.1\n"
                           "ip,hostname\n10.0.0.5,web\n";
  REQUIRE(world.perform(import("format=csv", file)).status == 200);
  CHECK(world.state.network(ipam::NetworkId(1))->gateway() == ipam::parse_address("10.0.0.1"));
}

TEST_CASE("a dry run says of each row what it would do, with the values before and after") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24","description":"Old"})")).status ==
          201);
  const boost::json::value said = parsed(world.perform(
      import("format=csv&on_conflict=update&dry_run=true",
             "cidr,description\n10.0.0.0/24,New\n10.0.1.0/24,x\n")));
  CHECK(said.at("changes") == boost::json::parse(
      R"([{"position":2,"object":"network 10.0.0.0/24","action":"update",
           "fields":{"description":["Old","New"]}},
          {"position":3,"object":"network 10.0.1.0/24","action":"create","fields":{}}])"));
  CHECK(world.state.network_count() == 1);
}

TEST_CASE("VRFs are made by the rows that name them, and hold networks and addresses") {
  World world;
  const std::string csv =
      "name,vrf,cidr,ip\nblue,,,\n,blue,10.0.0.0/24,\n,,10.0.0.0/24,\n,blue,,10.0.0.5\n";
  CHECK(counts_of(world.perform(import("format=csv", csv))) ==
        report(4, 0));
  CHECK(world.perform(get("addresses/10.0.0.5?vrf=blue")).body.find("\"allocated\"") !=
        std::string::npos);
  CHECK(world.perform(get("addresses/10.0.0.5")).body.find("\"status\":\"free\"") !=
        std::string::npos);
  CHECK(counts_of(world.perform(import("format=csv&on_conflict=skip", csv))) ==
        report(0, 4));
}

TEST_CASE("rows that cannot be made are reported one by one") {
  World world;
  const auto answer = world.perform(import(
      "format=csv&on_conflict=skip",
      "cidr,ip,hostname,vrf\n10.0.0.0/24,,,\n,10.0.0.5,web,\n,10.9.0.255,,\n10.1.0.0/24,,,blue\n"));
  CHECK(answer.status == 200);
  const boost::json::value said = parsed(answer);
  CHECK(said.at("created").as_int64() == 4);
  const auto& refused = said.at("refused").as_array();
  REQUIRE(refused.size() == 1);
  CHECK(refused[0].at("position").as_int64() == 4);
  CHECK(refused[0].at("reason").as_string() == "NETWORK_NOT_FOUND");
  CHECK(world.perform(get("allocations?ip=10.0.0.5")).body.find("web") != std::string::npos);
}

TEST_CASE("an import that is sent again gets its answer, whatever is no longer missing") {
  World world;
  for (const char* const key : {"a", "b"}) {  // the second time, the VRF was there before
    auto request = import("format=csv&on_conflict=skip",
                          "cidr,ip,vrf\n10.0.0.0/24,,blue\n,10.9.0.5,blue\n");
    request.headers.push_back({"Idempotency-Key", key});
    const boost::json::value first = parsed(world.perform(request));
    const boost::json::value again = parsed(world.perform(request));
    CHECK(first.at("refused").at(0).at("position").as_int64() == 3);
    CHECK(again == first);
  }
}

TEST_CASE("texts of a file have the rules of a request's") {
  World world;
  const std::string head = "cidr,ip,hostname,description,tags\n10.0.0.0/24,,,,\n";
  for (const std::string& row : {std::string("10.0.0.0/24,10.0.0.1,,d\x81,\n"),
                                 std::string("10.0.0.0/24,10.0.0.1,,,t\x81\n"),
                                 std::string("10.0.0.0/24,10.0.0.1,,a\0b,\n", 27)}) {
    const auto refused = world.perform(import("format=csv", head + row));
    CHECK(refused.status == 400);
    CHECK(text_at(refused, "reason") == "INVALID_ARGUMENT");
    CHECK(world.state.network_count() == 0);
  }
}

TEST_CASE("parameters of an import are checked, and a dry run changes nothing") {
  World world;
  for (const char* query :
       {"format=xml", "encoding=utf-9", "on_conflict=ask", "dry_run=perhaps", "form=csv",
        "on_conflict=update&clear_empty=perhaps"})
    CHECK(world.perform(import(query, "")).status == 400);
  CHECK(world.perform(import("format=prefixes", std::string((8u << 20) + 1, '\n'))).status == 413);
  std::string many;
  for (int i = 0; i < 10'001; ++i)
    many += "10." + std::to_string(i / 256) + "." + std::to_string(i % 256) + ".0/24\n";
  CHECK(world.perform(import("format=prefixes", many)).status == 413);
  CHECK(counts_of(world.perform(post("import"))) ==
        report(0, 0));
  const auto tried = world.perform(import("format=prefixes&dry_run=true", "10.0.0.0/8"));
  CHECK(parsed(tried).at("created").as_int64() == 1);
  CHECK(world.state.network_count() == 0);
}

TEST_CASE("on_conflict=update changes what is there to what the rows say, once") {
  World world;
  REQUIRE(world.perform(post("vrfs", R"({"name":"blue","description":"old"})")).status == 201);
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24","tags":["a"]})")).status == 201);
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-1","ip":"10.0.0.5","owner":"o",
      "hostname":"web","metadata":{"a":"1","b":"2"}})")).status == 201);
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-1","ip":"10.0.0.8","count":4})"))
              .status == 201);
  const std::string csv =
      "name,cidr,ip,end_ip,hostname,description,metadata.b\n"
      "blue,,,,,new,\n"             // changed
      ",10.0.0.0/24,,,,office,\n"   // changed; its tags stay
      ",,10.0.0.5,,www,,3\n"        // changed; its owner and metadata a stay
      ",,10.0.0.8,10.0.0.11,,,\n"   // just so
      ",,10.0.0.9,,,,\n"            // part of a block
      ",,10.0.0.6,,new,,\n"         // not there yet
      "default,,,,,the first,\n";
  const auto tried = world.perform(import("format=csv&on_conflict=update&dry_run=true", csv));
  const auto updated = world.perform(import("format=csv&on_conflict=update", csv));
  for (const char* const count : {"created", "updated", "unchanged", "refused"})
    CHECK(parsed(tried).at(count) == parsed(updated).at(count));
  const boost::json::value said = parsed(updated);
  CHECK(said.at("created").as_int64() == 1);
  CHECK(said.at("updated").as_int64() == 4);
  CHECK(said.at("unchanged").as_int64() == 1);
  CHECK(said.at("skipped").as_int64() == 0);
  REQUIRE(said.at("refused").as_array().size() == 1);
  CHECK(said.at("refused").as_array()[0].at("position").as_int64() == 6);
  CHECK(said.at("refused").as_array()[0].at("reason").as_string() == "ADDRESS_IN_USE");
  CHECK(text_at(world.perform(get("vrfs/blue")), "description") == "new");
  CHECK(text_at(world.perform(get("networks/net-1")), "description") == "office");
  CHECK(text_at(world.perform(get("networks/net-1")), "tags") == R"(["a"])");
  const auto web = world.perform(get("allocations/alloc-1"));
  CHECK(text_at(web, "hostname") == "www");
  CHECK(text_at(web, "owner") == "o");
  CHECK(text_at(web, "metadata") == R"({"a":"1","b":"3"})");
  const auto again = world.perform(import("format=csv&on_conflict=update", csv));
  CHECK(again.body.starts_with(R"({"created":0,"updated":0,"unchanged":6,"skipped":0,)"));
  CHECK(header_of(world.perform(get("networks/net-1")), "ETag") ==
        header_of(world.perform(get("vrfs/blue")), "ETag"));  // of the first import
}

TEST_CASE("a row gives a field that a new object has, too; with clear_empty also an empty one") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24","status":"deprecated",
      "strategy":"last","threshold_percent":80,"pool":true,"gateway":"10.0.0.1","tags":["a"],
      "description":"Old","metadata":{"site":"Berlin","rack":"r1"}})")).status == 201);
  const auto fields_of = [&](const std::string& query, const std::string& csv) {
    const auto tried = world.perform(import("on_conflict=update&dry_run=true&" + query, csv));
    const boost::json::value fields = parsed(tried).at("changes").at(0).at("fields");
    const auto done = parsed(world.perform(import("on_conflict=update&" + query, csv)));
    CHECK(done.at(fields.as_object().empty() ? "unchanged" : "updated").as_int64() == 1);
    return fields;
  };
  CHECK(fields_of("format=csv", "cidr,status,strategy,gateway,pool,Site\n10.0.0.0/24,,,,,\n") ==
        boost::json::parse("{}"));
  CHECK(fields_of("format=csv", "cidr,status,strategy,threshold_percent,pool,description\n"
                                "10.0.0.0/24,active,first,0,false,\n") ==
        boost::json::parse(R"({"status":["deprecated","active"],"strategy":["last","first"],
                               "threshold_percent":["80","0"],"pool":["true","false"]})"));
  CHECK(fields_of("format=csv&clear_empty=true",
                  "cidr,status,gateway,Site,description\n10.0.0.0/24,,,,\n") ==
        boost::json::parse(R"({"description":["Old",""],"gateway":["10.0.0.1",""],
                               "metadata.site":["Berlin",""]})"));
  // What is a field of an allocation is metadata of a network.
  CHECK(fields_of("format=csv", "cidr,Owner\n10.0.0.0/24,netops\n") ==
        boost::json::parse(R"({"metadata.owner":["","netops"]})"));
  CHECK(fields_of("format=csv&clear_empty=true", "cidr,Owner\n10.0.0.0/24,\n") ==
        boost::json::parse(R"({"metadata.owner":["netops",""]})"));
  CHECK(fields_of("format=json&clear_empty=true",
                  R"({"cidr":"10.0.0.0/24","tags":[],"metadata":{},"comments":null})") ==
        boost::json::parse(R"({"tags":["a",""],"metadata.rack":["r1",""]})"));
  CHECK(world.perform(import("clear_empty=true", "")).status == 400);
}

TEST_CASE("a network that is deleted in the moment before an import is missed") {
  for (const char* const file : {"ip,cidr\n10.0.1.5,10.0.1.0/24\n",
                                 "10.0.1.0/24 - Office,\nip address,hostname\n10.0.1.5,web\n"}) {
    CAPTURE(file);
    World world;
    for (const char* const network : {R"({"cidr":"10.0.0.0/16"})", R"({"cidr":"10.0.1.0/24"})"})
      REQUIRE(world.perform(post("networks", network)).status == 201);
    world.before_proposal = [&world] {
      REQUIRE(world.perform(request(http::Method::delete_, "networks/net-2")).status == 204);
    };
    const auto answer = world.perform(import("format=csv", file));
    CHECK(answer.status == 404);
    CHECK(text_at(answer, "detail").find("10.0.1.0/24, which the row of 10.0.1.5 names") !=
          std::string::npos);
    CHECK(world.state.allocation_count() == 0);
  }
}
