// These tests check how Installer replaces the generated hosts file of a DHCP server. They run in a
// temporary folder. The reload command is a shell command that appends the contents of that file to
// a log.
#include "syncer/dhcp/installer.hpp"

#include <doctest/doctest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <atomic>
#include <filesystem>
#include <thread>

#include "base/file_descriptor.hpp"
#include "tests/unit/temporary_directory.hpp"

using namespace syncer::dhcp;

namespace {

class Site {
 public:
  Site() {
    server.format = transfer::ExportFormat::dnsmasq;
    server.file = folder_ / "hosts";
    server.reload_command =
        "cd " + folder_.path().string() + "; cat hosts >> log; ! grep bad hosts";
  }

  std::expected<Installed, std::string> install(const std::string& text) const {
    return Installer(server, [](const std::string&) {}).install(text, nullptr);
  }
  std::string reloads() const { return *read_file(folder_ / "log"); }
  bool is_pending() const { return std::filesystem::exists(server.file + ".reload"); }
  int mode() const { return static_cast<int>(std::filesystem::status(server.file).permissions()); }

  Server server;

 private:
  TemporaryDirectory folder_;
};

// The control socket of a Kea without subnets or hooks. Its refusal is the one that
// src/bin/dhcp4/ctrl_dhcp4_srv.cc sends in Kea's source.
class CleaningKea {
 public:
  explicit CleaningKea(const std::string& path) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path.copy(address.sun_path, sizeof(address.sun_path) - 1);
    REQUIRE(::bind(socket_.get(), reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0);
    REQUIRE(::listen(socket_.get(), 1) == 0);
    thread_ = std::jthread([this] { serve(); });
  }
  ~CleaningKea() { ::shutdown(socket_.get(), SHUT_RDWR); }

  std::atomic<bool> is_cleaning = true;
  std::atomic<int> reload_count = 0;

 private:
  void serve() {
    for (int accepted = 0; (accepted = ::accept(socket_.get(), nullptr, nullptr)) >= 0;) {
      const base::FileDescriptor connection(accepted);
      std::array<char, 256> request{};
      if (::recv(accepted, request.data(), request.size() - 1, 0) <= 0) continue;
      std::string_view response = R"({"result":0,"arguments":{"Dhcp4":{"subnet4":[]}}})";
      if (std::string_view(request.data()).contains("config-reload")) {
        ++reload_count;
        if (is_cleaning)
          response = R"({"result":1,"text":"Config reload failed: configuration error using file )"
                     R"('kea.conf': Can not update configuration while lease file cleanup )"
                     R"(process is running."})";
      }
      ::send(accepted, response.data(), response.size(), MSG_NOSIGNAL);
    }
  }

  base::FileDescriptor socket_{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::jthread thread_;
};

}  // namespace

TEST_CASE("a file is reloaded only if it has changed or a reload is pending") {
  const Site site;
  CHECK(site.install("a")->kind == Installed::Kind::reloaded);
  CHECK(site.install("a")->kind == Installed::Kind::unchanged);
  CHECK(site.reloads() == "a");
  // Create the marker file that a crash would leave behind.
  REQUIRE(replace_file(site.server.file + ".reload", "").has_value());
  CHECK(site.install("a")->kind == Installed::Kind::reloaded);
  CHECK(site.reloads() == "aa");
  CHECK_FALSE(site.is_pending());
}

TEST_CASE("a new file is readable by everyone, and a replaced file keeps its mode") {
  const Site site;
  REQUIRE(site.install("a").has_value());
  CHECK(site.mode() == 0644);
  std::filesystem::permissions(site.server.file, static_cast<std::filesystem::perms>(0640));
  REQUIRE(site.install("b").has_value());
  CHECK(site.mode() == 0640);
}

TEST_CASE("a failed reload restores and reloads the previous file") {
  const Site site;
  REQUIRE(site.install("a ").has_value());
  CHECK(site.install("bad ").error().ends_with("exited with code 1\n  bad"));
  CHECK(site.reloads() == "a bad a ");
  CHECK_FALSE(site.is_pending());
}

TEST_CASE("the reload stays pending while Kea is not running") {
  Site site;
  site.server.format = transfer::ExportFormat::kea;
  site.server.reload_command.clear();
  site.server.socket = site.server.file + ".socket";
  CHECK(site.install("[]")->kind == Installed::Kind::not_running);
  CHECK(*read_file(site.server.file) == "[]");
  CHECK(site.is_pending());
}

TEST_CASE("the new file stays while Kea cleans up its lease file, and is reloaded afterwards") {
  Site site;
  site.server.format = transfer::ExportFormat::kea;
  site.server.reload_command.clear();
  site.server.socket = site.server.file + ".socket";
  site.server.reload_interval = std::chrono::seconds(3600);
  CleaningKea kea(site.server.socket);
  REQUIRE(replace_file(site.server.file, "[]").has_value());
  const std::string text = R"([{"id":1,"subnet":"10.0.0.0/24"}])";
  const auto refused = site.install(text);
  REQUIRE(refused.has_value());
  CHECK(refused->kind == Installed::Kind::busy);
  CHECK(refused->is_postponed());
  CHECK(*read_file(site.server.file) == text);
  CHECK(site.is_pending());
  // The refused reload has not interrupted Kea, so the interval between reloads does not apply.
  kea.is_cleaning = false;
  CHECK(site.install(text)->kind == Installed::Kind::reloaded);
  CHECK(kea.reload_count == 2);
  CHECK_FALSE(site.is_pending());
}
