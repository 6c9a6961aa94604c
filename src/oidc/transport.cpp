#include "oidc/transport.hpp"

#include <fmt/format.h>
#include <sys/eventfd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "client/http_connection.hpp"

namespace oidc {

namespace {

constexpr std::size_t response_bytes_max = 1 << 20;
// The trusted certificates are read again after this time, so a new CA needs no restart.
constexpr std::chrono::seconds trust_lifetime{10};
// The connect timeout is short, so that a host's next IP address can be tried if its first address
// is unreachable.
constexpr std::chrono::seconds provider_connect_seconds{4};
constexpr client::TlsSettingNames provider_tls_names{
    .authority = "--oidc-ca-file",
    .plain_port_advice = "sign-in requires HTTPS, so check the port or enable TLS at the provider"};

std::string proxy_variable(const char* name, const char* alternative) {
  for (const char* candidate : {name, alternative})
    if (const char* value = std::getenv(candidate); value != nullptr && *value != '\0')
      return value;
  return {};
}

}  // namespace

Transport::Transport(std::string ca_file)
    : ca_file_(std::move(ca_file)),
      https_proxy_(proxy_variable("HTTPS_PROXY", "https_proxy")),
      no_proxy_(proxy_variable("NO_PROXY", "no_proxy")),
      stopped_(::eventfd(0, EFD_CLOEXEC)),
      tls_(trust_lifetime) {
  if (stopped_.get() < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
}

Outcome<http::Response> Transport::send(const Url& url, http::Request request, Deadline deadline) {
  ASSERT(url.server.tls && request.path.empty());
  const auto unreachable = [&url](std::string_view reason) {
    return provider_failed(fmt::format("cannot reach {}: {}", url.text, reason));
  };
  const auto now = Deadline::clock::now();
  if (is_stopped()) return unreachable("this node is stopping");
  if (now >= deadline) return unreachable("the sign-in timed out");
  auto proxy = client::choose_proxy(https_proxy_, no_proxy_, url.server.endpoint);
  if (!proxy) return unreachable(proxy.error());
  const auto tls =
      tls_.get(now, deadline, url.text, [&](Deadline) -> Outcome<net::TlsContext::Pointer> {
        net::ClientTls trust;
        trust.ca_file = ca_file_;
        auto context = net::TlsContext::client(trust);
        if (!context) return unreachable(context.error());
        return std::move(*context);
      });
  if (!tls) return std::unexpected(tls.error());

  client::HttpConnection connection(url.server, **tls, {.connect = provider_connect_seconds},
                                    provider_tls_names);
  connection.limit_waits({deadline, stopped_.get()});
  connection.limit_response(response_bytes_max);
  connection.set_dialing({std::move(*proxy), true});
  request.query = url.query;
  request.headers.push_back({"Accept", "application/json"});
  auto response = connection.perform(request);
  if (response) return std::move(*response);
  if (is_stopped()) return unreachable("this node is stopping");
  return provider_failed(response.error().message);
}

void Transport::stop() { ::eventfd_write(stopped_.get(), 1); }

bool Transport::is_stopped() const {
  return client::WaitLimits{.interrupt = stopped_.get()}.are_reached();
}

}  // namespace oidc
