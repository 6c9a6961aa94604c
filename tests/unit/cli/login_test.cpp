// The place of the saved login among the targets, and the URLs that get its token.
#include <doctest/doctest.h>

#include "tests/unit/temporary_directory.hpp"
#include "world.hpp"

namespace {

struct LoggedIn : World {
  LoggedIn() {
    environment["XDG_CONFIG_HOME"] = config.path().string();
    in = "saved\n";
    answer(200, R"({"user":"alice"})");
    answer(200, R"({"user":"alice"})");
    REQUIRE(run({"login", "http://a:1,http://b:1/ipam"}) == 0);
  }

  // Runs `ipam whoami`, and returns what it says about its target.
  std::string target(std::vector<std::string> options = {}) {
    raw_requests.clear();
    answers.clear();
    answer(200, R"({"user":"alice"})");
    answer(200, "[]");
    options.insert(options.begin(), "whoami");
    REQUIRE_MESSAGE(run(options) == 0, err);
    const std::string line = out.substr(out.find("Target: ") + std::string("Target: ").size());
    return line.substr(0, line.find('\n'));
  }

  std::string credential(const std::vector<std::string>& options = {}) {
    target(options);
    const std::string* const header = raw_requests.front().header("Authorization");
    return header == nullptr ? "none" : *header;
  }

  TemporaryDirectory config;
};

}  // namespace

TEST_CASE("targets are options, variables, the login, the default directory and the service") {
  LoggedIn world;
  world.machine_servers = {{"http://service:1", "", "/var/lib/ipam"}};
  world.environment["IPAM_SERVER"] = "http://variable:1";
  world.environment["IPAM_DB_PATH"] = "variable";
  CHECK(world.target({"--server", "http://option:1"}) == "http://option:1 (from --server)");
  CHECK(world.target({"--db", "option"}) == "option (from --db)");
  CHECK(world.target() == "http://variable:1 (from IPAM_SERVER)");
  world.environment.erase("IPAM_SERVER");
  CHECK(world.target() == "variable (from IPAM_DB_PATH)");
  world.environment.erase("IPAM_DB_PATH");
  CHECK(world.target() ==
        "http://a:1,http://b:1/ipam (from the login in " + world.config / "ipam/login" + ")");
  CHECK(world.err.find("not the database in ./ipam-data") != std::string::npos);
  world.nothing_here = true;
  CHECK(world.credential() == "Bearer saved");
  CHECK(world.err.empty());
  CHECK(world.run({"logout"}) == 0);
  CHECK(world.target() == "http://service:1 (from this machine's service)");
  world.nothing_here = false;
  CHECK(world.target() == "ipam-data (from the default directory)");
}

TEST_CASE("the saved token is sent only if every URL is a saved one") {
  LoggedIn world;
  const auto expect = [&world](const std::string& urls, const std::string& credential) {
    CAPTURE(urls);
    CHECK(world.credential({"--server", urls}) == credential);
    world.environment["IPAM_SERVER"] = urls;
    CHECK(world.credential() == credential);
    world.environment.erase("IPAM_SERVER");
  };
  for (const char* urls : {"http://a:1", "http://A:1/", "http://b:1/ipam,a:1"})
    expect(urls, "Bearer saved");
  for (const char* urls : {"http://c:1", "http://a:10", "https://a:1", "http://a.example:1",
                           "http://b:1", "http://b:1/ipam2", "http://a:1/x", "a:1,c:1", "c:1,a:1"})
    expect(urls, "none");
  world.servers["other"] = "http://c:1";
  CHECK(world.credential({"--db", "other"}) == "none");
  world.environment["IPAM_TOKEN"] = "variable";
  CHECK(world.credential() == "Bearer variable");
  CHECK(world.credential({"--token", "option"}) == "Bearer option");
}

TEST_CASE("the local cluster node is chosen without the login") {
  LoggedIn world;
  world.servers["ipam-cluster-data"] = "http://node:1";
  world.local_tokens["ipam-cluster-data"] = "local";
  CHECK(world.credential({"--cluster"}) == "Bearer local");
  world.environment["IPAM_CLUSTER_MODE"] = "true";
  CHECK(world.credential() == "Bearer local");
  world.environment["IPAM_CLUSTER_MODE"] = "false";
  CHECK(world.credential() == "Bearer saved");
}

TEST_CASE("a login to the server of the default directory hides nothing") {
  LoggedIn world;
  world.servers["ipam-data"] = "http://a:1";
  world.target();
  CHECK(world.err.empty());
}
