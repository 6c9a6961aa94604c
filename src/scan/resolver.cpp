#include "scan/resolver.hpp"

#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <memory>
#include <random>

#include "api/core/text.hpp"
#include "base/file.hpp"
#include "base/file_descriptor.hpp"
#include "base/text.hpp"
#include "client/channel.hpp"
#include "ipam/model/address.hpp"
#include "scan/lookups.hpp"
#include "scan/ptr_messages.hpp"
#include "transfer/export/zone.hpp"

namespace scan {
namespace {

constexpr std::uint16_t name_server_port = 53;
// Only this many servers of /etc/resolv.conf are used, as in the C library.
constexpr std::size_t system_name_servers_max = 3;
constexpr std::size_t resolv_conf_bytes_max = 1 << 20;

// Returns whether the host is an IP address. An IPv6 address may have a zone, as in fe80::1%eth0.
bool is_numeric_host(std::string_view host) {
  return ipam::parse_address(host.substr(0, host.find('%'))).has_value();
}

// Sends a query from a new socket and returns that socket. A separate socket for each query makes
// the source port unpredictable, and lets the kernel report an unreachable server for that query.
std::expected<base::FileDescriptor, std::string> send_datagram(const client::Endpoint& server,
                                                               const std::string& message) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* address = nullptr;
  const std::string port = std::to_string(server.port);
  if (const int error = ::getaddrinfo(server.host.c_str(), port.c_str(), &hints, &address))
    return std::unexpected(std::string(::gai_strerror(error)));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(address, ::freeaddrinfo);
  base::FileDescriptor socket(
      ::socket(address->ai_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.get() < 0 || ::connect(socket.get(), address->ai_addr, address->ai_addrlen) != 0 ||
      ::send(socket.get(), message.data(), message.size(), 0) < 0)
    return std::unexpected(std::string(std::strerror(errno)));
  return socket;
}

class Resolver {
 public:
  Resolver(const std::vector<Address>& addresses, const std::vector<client::Endpoint>& servers)
      : addresses_(addresses), servers_(servers), lookups_(addresses.size(), servers.size()) {}

  Names run() {
    for (;;) {
      while (const auto query = lookups_.start(now())) send(*query);
      const std::optional<Time> timeout = lookups_.next_timeout();
      if (!timeout) break;
      wait(*timeout);
      for (const std::size_t host : lookups_.overdue(now()))
        fail({host, pending_.at(host).server}, "it did not respond in time");
    }
    names_.failed = addresses_.size() - names_.found.size() - names_.unnamed;
    if (names_.failed == 0) names_.failure.clear();
    if (names_.failed > 0 && names_.failure.empty()) names_.failure = "the time limit was reached";
    return std::move(names_);
  }

 private:
  struct Pending {
    base::FileDescriptor socket;
    PtrQuestion question;
    std::size_t server = 0;
  };

  Time now() const {
    return std::chrono::duration_cast<Time>(std::chrono::steady_clock::now() - start_);
  }

  void send(Lookups::Query query) {
    PtrQuestion question{static_cast<std::uint16_t>(random_()),
                         transfer::reverse_name(addresses_[query.host])};
    auto socket = send_datagram(servers_[query.server], ptr_query(question));
    if (!socket) return fail(query, socket.error());
    pending_.emplace(query.host, Pending{*std::move(socket), std::move(question), query.server});
  }

  void wait(Time until) {
    std::vector<pollfd> sockets;
    std::vector<std::size_t> hosts;
    for (const auto& [host, pending] : pending_) {
      sockets.push_back({pending.socket.get(), POLLIN, 0});
      hosts.push_back(host);
    }
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(std::max(until - now(), Time()));
    if (::poll(sockets.data(), sockets.size(), static_cast<int>(left.count())) <= 0) return;
    for (std::size_t i = 0; i < sockets.size(); ++i)
      if (sockets[i].revents != 0) receive(hosts[i]);
  }

  void receive(std::size_t host) {
    const Pending& pending = pending_.at(host);
    std::array<char, 4096> buffer{};
    const ssize_t size = ::recv(pending.socket.get(), buffer.data(), buffer.size(), 0);
    if (size < 0) {
      if (errno != EAGAIN && errno != EINTR) fail({host, pending.server}, std::strerror(errno));
      return;
    }
    const auto result =
        parse_ptr_response({buffer.data(), static_cast<std::size_t>(size)}, pending.question);
    if (!result) return;
    if (!*result) return fail({host, pending.server}, result->error());
    // Choose the first valid hostname. The names are sorted, so the choice does not depend on their
    // order in the response.
    const std::vector<std::string>& names = **result;
    const auto valid = std::ranges::find_if(names, [](const std::string& name) {
      return !name.empty() && api::check_hostname("hostname", name).has_value();
    });
    if (valid != names.end())
      names_.found.emplace(addresses_[host], *valid);
    else
      ++names_.unnamed;
    pending_.erase(host);
    lookups_.succeed(host);
  }

  void fail(Lookups::Query query, std::string_view reason) {
    names_.failure = fmt::format("the last failed query went to the name server {}: {}",
                                 client::to_string(servers_[query.server]), reason);
    pending_.erase(query.host);
    lookups_.fail(query.host);
  }

  const std::vector<Address>& addresses_;
  const std::vector<client::Endpoint>& servers_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::random_device random_;
  Lookups lookups_;
  std::map<std::size_t, Pending> pending_;  // The key is the index of the host.
  Names names_;
};

}  // namespace

std::optional<client::Endpoint> parse_name_server(const std::string& text) {
  if (is_numeric_host(text)) return client::Endpoint{text, name_server_port};
  const bool has_port = text.contains(':') && !text.ends_with(']');
  const auto endpoint =
      client::parse_endpoint(has_port ? text : fmt::format("{}:{}", text, name_server_port));
  if (!endpoint || !is_numeric_host(endpoint->host)) return std::nullopt;
  return *endpoint;
}

std::vector<client::Endpoint> system_name_servers() {
  std::vector<client::Endpoint> servers;
  const auto text = base::read_file("/etc/resolv.conf", resolv_conf_bytes_max);
  for (const std::string_view line : base::split_list(text ? *text : std::string_view(), "\r\n")) {
    const std::vector<std::string_view> words = base::split_list(line, base::blanks);
    if (words.size() > 1 && words[0] == "nameserver" && is_numeric_host(words[1]) &&
        servers.size() < system_name_servers_max)
      servers.push_back({std::string(words[1]), name_server_port});
  }
  if (servers.empty()) servers.push_back({"127.0.0.1", name_server_port});
  return servers;
}

Names resolve_names(const std::vector<Address>& addresses,
                    const std::vector<client::Endpoint>& servers) {
  return Resolver(addresses, servers).run();
}

}  // namespace scan
