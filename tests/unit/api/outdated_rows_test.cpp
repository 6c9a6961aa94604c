// Tests that an imported file never overrules what happened after it was written.
#include "both_apis.hpp"

using namespace api_test;

namespace {

struct ExportingWorld : World {
  ExportingWorld() {
    succeed(*this, post("vrfs", R"({"name":"blue"})"));
    succeed(*this, post("networks", R"({"cidr":"10.7.0.0/24","gateway":"10.7.0.254",)"
                                    R"("quarantine_seconds":60,"tags":["floor-2"]})"));
    succeed(*this, post("allocations", R"({"network_id":"net-1","hostname":"job","ttl":600})"));
    succeed(*this, post("networks/net-1/reservations",
                        R"({"start":"10.7.0.40","end":"10.7.0.49","tags":["dhcp","wifi"]})"));
    now += 1000;
  }
  std::string file(const std::string& format = "json") {
    return succeed(*this, get("export?format=" + format));
  }
  static http::Request import_of(const std::string& text, const std::string& mode = "update") {
    return request(http::Method::post, "import?format=auto&on_conflict=" + mode, text,
                   "text/plain");
  }
  // Imports the file and returns the warnings, which its dry run and its replay must have too.
  std::string warnings_of(const std::string& text, const std::string& mode = "update") {
    const http::Response preview = perform(import_of(text, mode + "&dry_run=true"));
    const auto keyed = with_key(import_of(text, mode), std::to_string(revision().value()));
    const http::Response response = perform(keyed);
    REQUIRE_MESSAGE(response.status == 200, response.body);
    CHECK(text_at(response, "refused") == "[]");
    CHECK(text_at(preview, "warnings") == text_at(response, "warnings"));
    CHECK(parsed(perform(keyed)) == parsed(response));
    if (text_at(response, "created") == "0" && text_at(response, "updated") == "0")
      for (const char* action : {R"("create")", R"("update")"})
        CHECK_MESSAGE(preview.body.find(action) == std::string::npos, preview.body);
    return text_at(response, "warnings");
  }
  std::string host(const char* field) {
    return text_at(perform(get("allocations/alloc-1")), field);
  }
};

std::string edited_file(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}

http::Request first_release() { return post("allocations/alloc-1/release"); }
http::Request first_renewal() { return post("allocations/alloc-1/renew", R"({"ttl":86400})"); }
http::Request next_holder() {
  return post("allocations",
              R"({"network_id":"net-1","ip":"10.7.0.1","hostname":"db","force":true})");
}

}  // namespace

TEST_CASE("outdated rows: an export takes back no later write") {
  const std::vector<std::vector<http::Request>> histories = {
      {first_renewal()},
      {patch("allocations/alloc-1", R"({"expires_at":null})")},
      {patch("allocations/alloc-1", R"({"hostname":"renamed"})")},
      {first_release()},
      {first_release(), next_holder()},
      {patch("networks/net-1", R"({"gateway":"10.7.0.253"})")},
      {patch("networks/net-1", R"({"quarantine_seconds":3600})")},
      {patch("networks/net-1", R"({"vrf":"blue"})")},
      {patch("networks/net-1", R"({"cidr":"10.7.0.0/23"})")},
      {post("networks/net-1/split", R"({"prefix_length":25})")},
      {patch("networks/net-1/reservations/res-1", R"({"start":"10.7.0.45"})")},
      {patch("networks/net-1/reservations/res-1", R"({"tags":["dhcp"]})")},
      {del("networks/net-1/reservations/res-1")},
      {first_release(), del("networks/net-1")}};
  for (const std::vector<http::Request>& writes : histories)
    for (const std::string format : {"json", "csv", "xlsx"}) {
      INFO(format, " ", writes.back().path, " ", writes.back().body);
      ExportingWorld world;
      const std::string old = world.file(format);
      for (const http::Request& write : writes) succeed(world, write);
      const std::string expected = world.file();
      const http::Request& write = writes.front();
      const bool is_gone = write.method == del("").method || write.path.ends_with("release") ||
                           write.path.ends_with("split") || write.body.starts_with(R"({"vrf")") ||
                           write.body.starts_with(R"({"cidr")");
      for (const char* mode : {"update", "update&clear_empty=true"}) {
        // Only a row whose object is gone is mentioned, and it stops no strict import.
        const std::string warnings = world.warnings_of(old, std::string(mode) + "&strict=true");
        if (is_gone) CHECK(warnings.find("after the export") != std::string::npos);
        else CHECK(warnings == "[]");
      }
      world.warnings_of(old, "skip");
      CHECK(world.perform(ExportingWorld::import_of(old, "fail")).status == 409);
      CHECK(world.file() == expected);
    }
}

TEST_CASE("outdated rows: an export copies nothing to a former name of its VRF") {
  const auto renaming = [](const std::string& name) {
    return patch("vrfs/vrf-2", R"({"name":")" + name + R"("})");
  };
  const std::vector<std::vector<http::Request>> histories = {
      {renaming("grey")},
      {renaming("grey"), patch("vrfs/grey", R"({"description":"lab"})"), renaming("black")},
      {renaming("grey"), post("vrfs", R"({"name":"green"})")},
      {renaming("grey"), first_release()},
      {patch("networks/net-1", R"({"vrf":"default"})"), renaming("grey")}};
  for (const std::vector<http::Request>& writes : histories)
    for (const std::string format : {"json", "csv", "xlsx"}) {
      INFO(format, " ", writes.size(), " ", writes.back().path, " ", writes.back().body);
      ExportingWorld world;
      succeed(world, patch("networks/net-1", R"({"vrf":"blue"})"));
      succeed(world, renaming("green"));
      const std::string old = world.file(format);
      for (const http::Request& write : writes) succeed(world, write);
      const auto lists = [&] {
        return succeed(world, get("networks")) + succeed(world, get("allocations"));
      };
      const std::string expected = lists();
      for (const char* mode : {"update", "skip"})
        CHECK(world.warnings_of(old, mode).find("after the export") != std::string::npos);
      CHECK(lists() == expected);
    }
}

TEST_CASE("outdated rows: a copy of a renamed VRF may have a new name or one from before") {
  ExportingWorld world;
  succeed(world, patch("vrfs/blue", R"({"name":"green"})"));
  succeed(world, post("networks", R"({"cidr":"10.8.0.0/24","vrf":"green"})"));
  const std::string old = world.file("csv");
  succeed(world, patch("vrfs/green", R"({"name":"grey"})"));
  for (const std::string name : {"red", "blue"}) {
    std::string copy = old;
    while (copy.contains("green")) copy = edited_file(copy, "green", name);
    CHECK(world.warnings_of(copy) == "[]");
    CHECK(world.state.network_count_in(world.state.vrf(name)->id) == 1);
  }
}

TEST_CASE("outdated rows: a write between the request and its log entry stands") {
  for (const auto& writes : {std::vector{first_renewal()}, {first_release(), next_holder()}}) {
    ExportingWorld world;
    std::string expected;
    world.before_proposal = [&] {
      for (const http::Request& write : writes) succeed(world, write);
      expected = world.file();
    };
    succeed(world, ExportingWorld::import_of(world.file()));
    CHECK(world.file() == expected);
  }
}

TEST_CASE("outdated rows: a person's edits apply") {
  ExportingWorld world;
  CHECK(world.warnings_of(edited_file(world.file("csv"), "10:40:00", "10:35:00")) == "[]");
  CHECK(world.host("expires_at") == "2024-01-15T10:35:00Z");
  CHECK(world.warnings_of("ip,expires_at\n10.7.0.1,2024-01-15T10:34:00Z\n")
            .find("was to end at 2024-01-15T10:35:00Z") != std::string::npos);
  CHECK(world.host("expires_at") == "2024-01-15T10:34:00Z");
  CHECK(world.warnings_of("cidr,gateway\n10.7.0.0/24,10.7.0.253\n")
            .find("replaces the gateway 10.7.0.254") != std::string::npos);

  const std::string old = world.file("csv");
  succeed(world, first_renewal());
  world.warnings_of(edited_file(old, "job", "build"));
  CHECK(world.host("hostname") == "build");
  CHECK(world.host("expires_at") == "2024-01-16T10:30:01Z");

  // A copy of an outdated row is a new object, although it has the same stamp.
  world.warnings_of(edited_file(old, "10.7.0.1,", "10.7.0.2,"));
  CHECK(world.warnings_of(old, "skip&vrf=blue") == "[]");
  CHECK(world.state.allocation_count() == 3);
  world.warnings_of(old, "update&column=revision%3Dignore");
  CHECK(world.host("hostname") == "job");
}

TEST_CASE("outdated rows: another database creates every row, also if it has used the ids") {
  World other;
  other.now += 5;
  succeed(other, post("vrfs", R"({"name":"blue"})"));
  add_network(other, "10.7.0.0/24");
  succeed(other, next_holder());
  succeed(other, first_release());
  const std::string file = ExportingWorld().file();
  CHECK(text_at(other.perform(ExportingWorld::import_of(file)), "warnings") == "[]");
  CHECK(without_stamps(succeed(other, get("export"))) == without_stamps(file));
}

TEST_CASE("outdated rows: a file of unknown age shortens no protection") {
  for (const std::string file :
       {"type,name,vrf,ip,end_ip,hostname,expires_at\n"
        "allocation,,,10.7.0.1,,old,2024-01-15T10:31:00Z\n",
        "type,name,vrf,cidr,end_ip,quarantine_seconds\nnetwork,,,10.7.0.0/24,,5\n",
        "ipam_type,start,end,tags\nreservation,10.7.0.40,10.7.0.49,wifi\n",
        R"({"type":"allocation","cidr":"10.7.0.0/24","ip":"10.7.0.1",)"
        R"("expires_at":"2024-01-15T10:31:00Z"})",
        R"({"cidr":"10.7.0.0/24","quarantine_seconds":5,"revision":"net-1@2/99"})",
        "1705314700 02:00:00:00:00:08 10.7.0.1 old *\n",
        "ID,IP,Expires,Allocated\nalloc-1,10.7.0.1,2024-01-15T10:31:00Z,\n",
        "IP,Hostname,Lease End\n10.7.0.1,old,2024-01-15T10:31:00Z\n",
        R"({"results":[{"start_address":"10.7.0.40/24","end_address":"10.7.0.49/24",)"
        R"("tags":[{"name":"wifi"}]}]})"}) {
    CAPTURE(file);
    ExportingWorld world;
    // NetBox's file would otherwise add the mask.
    const std::string mask = R"({"metadata":{"prefix_length":"24"}})";
    REQUIRE(world.perform(patch("networks/net-1/reservations/res-1", mask)).status == 200);
    const std::string expected = world.file();
    CHECK(world.warnings_of(file).find("may be outdated") != std::string::npos);
    CHECK(world.file() == expected);
  }
}

TEST_CASE("outdated rows: a DHCP configuration adds its tag and frees no router") {
  for (ipam::CommandVersion version = 5; version <= ipam::command_version_latest; ++version) {
    ExportingWorld world;
    world.rules = world.version = version;
    CHECK(world.warnings_of(world.file()) == "[]");
    world.warnings_of("subnet 10.7.0.0 netmask 255.255.255.0 {\n  option routers 10.7.0.253;\n"
                      "  range 10.7.0.40 10.7.0.49;\n}\n");
    CHECK(text_at(world.perform(get("networks/net-1")), "tags") == R"(["floor-2","dhcp"])");
    CHECK(world.state.reservation(ipam::ReservationId(1))->tags.size() == 2);
    CHECK_FALSE(world.state.is_free(ipam::parse_address("10.7.0.253").value()));
    CHECK_FALSE(world.state.is_free(ipam::parse_address("10.7.0.254").value()));
  }
}

TEST_CASE("an export warns that it omits running quarantines") {
  ExportingWorld world;
  CHECK(header_of(world.perform(get("export")), "X-Ipam-Warning").empty());
  succeed(world, first_release());
  CHECK_FALSE(header_of(world.perform(get("export")), "X-Ipam-Warning").empty());
}

TEST_CASE("outdated rows: an edit is merged with a write that comes just before its log entry") {
  ExportingWorld world;
  world.before_proposal = [&] {
    succeed(world, patch("allocations/alloc-1", R"({"metadata":{"rack":"7"}})"));
  };
  succeed(world, ExportingWorld::import_of(edited_file(world.file("csv"), "job", "build"),
                                           "update&clear_empty=true"));
  CHECK(world.host("hostname") == "build");
  CHECK(world.host("metadata") == R"({"rack":"7"})");
}

TEST_CASE("outdated rows: an edit applies in a new subnet, but shortens no protection") {
  ExportingWorld world;
  std::string file = edited_file(world.file("csv"), "job", "build");
  file = edited_file(edited_file(file, "10:40:00", "10:35:00"), "10.7.0.254", "10.7.0.253");
  add_network(world, "10.7.0.0/28");
  succeed(world, patch("networks/net-1", R"({"description":"lab"})"));
  CHECK(world.warnings_of(file).find("expiry of 10.7.0.1") != std::string::npos);
  CHECK(world.host("hostname") == "build");
  CHECK(world.host("expires_at") == "2024-01-15T10:40:00Z");
  CHECK(text_at(world.perform(get("networks/net-1")), "gateway") == "10.7.0.254");
}

TEST_CASE("outdated rows: an exported range grows twice, and a copied host gets a warning") {
  ExportingWorld world;
  const std::string old = world.file("csv");
  for (const char* start : {"10.7.0.30", "10.7.0.20"}) {
    const std::string warnings =
        world.warnings_of(edited_file(old, "10.7.0.40", start), "update&strict=true");
    if (std::string_view(start) == "10.7.0.30") CHECK(warnings == "[]");
    else CHECK(warnings.find("10.7.0.30") != std::string::npos);
    CHECK(ipam::to_string(world.state.reservation(ipam::ReservationId(1))->first) == start);
  }
  CHECK(world.warnings_of(edited_file(old, "10.7.0.1,", "10.7.0.2,")).find("ipam move") !=
        std::string::npos);
}
