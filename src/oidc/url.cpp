#include "oidc/url.hpp"

#include "base/text.hpp"
#include "ipam/model/address.hpp"

namespace oidc {

std::string origin_of(const Url& url) {
  client::ServerUrl server = url.server;
  std::string& host = server.endpoint.host;
  const auto address = ipam::parse_address(host);
  host = address ? ipam::to_string(*address) : base::lower_case(host);
  return (server.tls ? "https://" : "http://") + client::authority_of(server);
}

}  // namespace oidc
