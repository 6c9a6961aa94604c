// The TLS between the nodes of a cluster, out of the files that the options name.
#pragma once

#include <expected>
#include <string>

#include "raft/transport/connection.hpp"
#include "server/config/options.hpp"

namespace server {

struct PeerTls {
  raft::TransportTls tls;
  // Why a node with the same CA file would refuse this node. It is empty if it would not.
  std::string refusal;
  bool is_refused_for_date = false;
};

// REQUIRES: the options name them. The error is one line that names the file.
std::expected<PeerTls, std::string> load_peer_tls(const ServerOptions& options);

// Whether two nodes with these certificates and CA files can connect. Host names are not checked.
bool accept_each_other(const raft::TransportTls& one, const raft::TransportTls& other);

}  // namespace server
