#include "server/datadir/machine_servers.hpp"

#include <doctest/doctest.h>
#include <sys/stat.h>

#include <fstream>

#include "tests/unit/temporary_directory.hpp"

TEST_CASE("the servers of a machine are those that hold their directory") {
  const TemporaryDirectory directory;
  const std::filesystem::path run = directory / "run";
  CHECK(server::machine_servers(run).empty());
  const mode_t umask_before = ::umask(077);  // The systemd units use this umask.
  auto second = server::DirectoryLock::try_acquire(run / "server");
  auto first = server::DirectoryLock::try_acquire(run / "node1");
  REQUIRE(*second);
  REQUIRE(*first);
  (*first)->let_all_read();
  CHECK(server::machine_servers(run).empty());  // No server has published its address yet.
  (*second)->publish({"http://127.0.0.1:1", "", "/var/lib/ipam"});
  (*first)->publish({"https://127.0.0.1:2", std::string(64, 'a'), "/var/lib/ipam-node1", 7});
  ::umask(umask_before);
  const auto found = server::machine_servers(run);
  REQUIRE(found.size() == 2);
  CHECK(found[0].url == "https://127.0.0.1:2");
  CHECK(found[0].fingerprint == std::string(64, 'a'));
  CHECK(found[0].data_dir == "/var/lib/ipam-node1");
  CHECK(found[0].cluster_id == 7);
  CHECK(found[1].cluster_id == 0);

  using std::filesystem::perms;
  for (const char* name : {"lock", "server.json"}) {
    const auto mode = [&](const char* server) {
      return std::filesystem::status(run / server / name).permissions();
    };
    CHECK((mode("node1") & perms::others_read) != perms::none);
    CHECK((mode("server") & perms::others_read) == perms::none);
  }
}

TEST_CASE("what a server that crashed has left in its directory counts for nothing") {
  const TemporaryDirectory directory;
  const std::filesystem::path run = directory / "run";
  std::filesystem::create_directories(run / "server");
  std::ofstream(run / "server" / "lock").flush();
  std::ofstream(run / "server" / "server.json") << R"({"url":"http://127.0.0.1:1"})";
  CHECK(server::machine_servers(run).empty());
}

TEST_CASE("a server's unit is enabled if its link leads to a file") {
  const TemporaryDirectory directory;
  const std::filesystem::path wants = directory / "wants", unit = directory / "unit";
  CHECK_FALSE(server::enabled_server_unit(wants).has_value());
  std::filesystem::create_directory(wants);
  std::ofstream(unit).close();
  std::filesystem::create_symlink(unit, wants / "ipam-dns-sync.service");
  CHECK_FALSE(server::enabled_server_unit(wants).has_value());
  for (const char* name : {"ipam.service", "ipam-cluster@2.service"}) {
    std::filesystem::create_symlink(unit, wants / name);
    CHECK(server::enabled_server_unit(wants).value_or("") == name);
    std::filesystem::remove(wants / name);
  }
  std::filesystem::create_symlink(directory / "removed", wants / "ipam.service");
  CHECK_FALSE(server::enabled_server_unit(wants).has_value());
}
