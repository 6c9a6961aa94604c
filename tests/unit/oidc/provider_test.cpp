// Tests the provider client against a port that never responds. The end-to-end tests cover complete
// sign-ins.
#include "oidc/provider.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdlib>
#include <future>

#include "base/file_descriptor.hpp"
#include "client/channel.hpp"
#include "samples.hpp"

using namespace std::chrono_literals;

namespace {

struct SilentProvider {
  SilentProvider() {
    ::setenv("NO_PROXY", "*", 1);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    REQUIRE(::bind(listener.get(), reinterpret_cast<sockaddr*>(&address), size) == 0);
    REQUIRE(::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
    REQUIRE(::listen(listener.get(), 4) == 0);
    settings.issuer = fmt::format("https://localhost:{}", ntohs(address.sin_port));
  }

  base::FileDescriptor listener{::socket(AF_INET, SOCK_STREAM, 0)};
  oidc::Settings settings = sample_settings();
};

}  // namespace

TEST_CASE("a call to a silent provider fails with its URL") {
  const SilentProvider silent;
  oidc::Provider provider(silent.settings);
  const auto deadline = std::chrono::steady_clock::now() + 300ms;
  check_failure(provider.start(deadline), kind_failed, silent.settings.issuer);
  CHECK(std::chrono::steady_clock::now() < deadline + 3s);
}

TEST_CASE("stop ends running and later calls") {
  const SilentProvider silent;
  oidc::Provider provider(silent.settings);
  const auto deadline = std::chrono::steady_clock::now() + 1h;
  auto running = std::async(std::launch::async, [&] { return provider.start(deadline); });
  const base::FileDescriptor accepted(::accept(silent.listener.get(), nullptr, nullptr));
  provider.stop();
  CHECK(running.wait_for(3s) == std::future_status::ready);
  check_failure(running.get(), kind_failed, "stopping");
  check_failure(provider.finish("code", std::string(43, 'v'), deadline), kind_failed, "stopping");
  check_failure(provider.finish("code", std::string(42, 'v'), deadline), kind_refused, "43 to 128");
}
