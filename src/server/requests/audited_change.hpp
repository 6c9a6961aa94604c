// Changes the cluster's members in a caller's name. A Raft configuration has neither an author nor
// a timestamp, so an ordinary audit event for the request precedes it and supplies both. (Rejected:
// adding them to the configuration, which released versions would then report as damaged.)
// Everything runs on the io thread.
#pragma once

#include <asio/io_context.hpp>
#include <functional>
#include <string>

#include "raft/node/node.hpp"
#include "server/replica/replica.hpp"

namespace server {

// Works like Node::change_members. The change is attempted even if the event cannot be committed,
// because it may be what repairs the cluster. The replica and the node must outlive the io loop.
void change_members_as(std::string actor, raft::MemberChange change, asio::io_context& io,
                       Replica& replica, raft::Node& node,
                       std::move_only_function<void(raft::MemberChangeReply)> done);

}  // namespace server
