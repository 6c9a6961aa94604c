#include "server/datadir/directory_lock.hpp"

#include <doctest/doctest.h>

#include "tests/unit/temporary_directory.hpp"

TEST_CASE("a directory is held once, and says where its holder is found as long as it is held") {
  const TemporaryDirectory directory;
  const std::string data = directory / "data";
  auto held = server::DirectoryLock::try_acquire(data);
  REQUIRE(held);
  REQUIRE(*held);
  CHECK(*server::DirectoryLock::try_acquire(data) == nullptr);
  CHECK_FALSE(server::server_of(data));  // it does not serve yet
  (*held)->publish({"http://127.0.0.1:1"});
  CHECK(server::server_of(data)->url == "http://127.0.0.1:1");
  CHECK(server::server_of(data)->fingerprint == "");
  CHECK(server::server_of(data)->data_dir == data);
  (*held)->publish({"https://127.0.0.1:1", std::string(64, 'a')});
  CHECK(server::server_of(data)->url == "https://127.0.0.1:1");
  CHECK(server::server_of(data)->fingerprint == std::string(64, 'a'));
  (*held)->publish({"https://127.0.0.1:1", std::string(64, 'b')});  // a reload
  CHECK(server::server_of(data)->fingerprint == std::string(64, 'b'));
  held->reset();
  CHECK_FALSE(server::server_of(data));
}
