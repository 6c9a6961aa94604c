// Finds out whether nodes are running, for a tool that is not a node itself. Its handshake belongs
// to no cluster and no member. A node of any version therefore refuses it and changes nothing, but
// responds with its own handshake. These functions block, so never call them on the io thread.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "net/tls_context.hpp"
#include "raft/transport/handshake.hpp"

namespace raft {

struct ProbeResult {
  // A refusal of TLS is a response. An open port is none, because a proxy or the kernel of a frozen
  // process accepts connections too.
  bool has_responded = false;
  std::optional<Handshake> handshake = {};  // It is missing if TLS was refused.
};

// Dials all addresses in parallel, and returns their results in the same order. `tls` is the
// context with which a member would dial, or null. Each port is tried both with and without TLS.
std::vector<ProbeResult> probe_nodes(const std::vector<std::string>& addresses,
                                     const net::TlsContext::Pointer& tls,
                                     std::chrono::milliseconds timeout);

// Returns true if a connection to `dialed` would reach a node of this machine that has the address
// `own`. The two can differ in spelling, such as a host name and its IP address.
bool leads_to(const std::string& dialed, const std::string& own);

}  // namespace raft
