#include "client/lookup.hpp"

#include <poll.h>
#include <sys/eventfd.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <future>
#include <system_error>
#include <thread>

#include "base/file_descriptor.hpp"
#include "client/channel.hpp"
#include "ipam/model/address.hpp"

namespace client {

namespace {

constexpr int lookup_threads_max = 64;
std::atomic<int> running_lookups = 0;

// The state that the caller and the lookup thread share. Either may finish first.
struct BackgroundLookup {
  BackgroundLookup() { ++running_lookups; }
  ~BackgroundLookup() { --running_lookups; }

  base::FileDescriptor done{::eventfd(0, EFD_CLOEXEC)};
  std::promise<std::expected<HostAddresses, std::string>> result;
};

}  // namespace

std::expected<HostAddresses, std::string> look_up(const Endpoint& endpoint) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const std::string port = std::to_string(endpoint.port);
  const int error = ::getaddrinfo(endpoint.host.c_str(), port.c_str(), &hints, &found);
  if (error != 0) return std::unexpected(std::string(::gai_strerror(error)));
  return HostAddresses(found, ::freeaddrinfo);
}

std::expected<HostAddresses, std::string> look_up_within(const Endpoint& endpoint,
                                                         const WaitLimits& limits) {
  if (ipam::parse_address(endpoint.host)) return look_up(endpoint);
  const auto lookup = std::make_shared<BackgroundLookup>();
  if (lookup->done.get() < 0) return std::unexpected(std::string(std::strerror(errno)));
  if (running_lookups > lookup_threads_max)
    return std::unexpected(std::string("too many DNS lookups are still waiting for a response"));
  auto result = lookup->result.get_future();
  try {
    std::thread([lookup, endpoint] {
      lookup->result.set_value(look_up(endpoint));
      ::eventfd_write(lookup->done.get(), 1);
    }).detach();
  } catch (const std::system_error& error) {
    return std::unexpected("cannot start a DNS lookup: " + error.code().message());
  }
  if (auto waited = limits.wait(lookup->done.get(), POLLIN, limits.deadline); !waited)
    return std::unexpected("the DNS lookup did not finish: " + waited.error().text);
  return result.get();
}

}  // namespace client
