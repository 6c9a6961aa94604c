// Looks up routes in the kernel of this machine, as `ip route get` does. It sends no packet.
#pragma once

#include <expected>
#include <string>

#include "base/file_descriptor.hpp"
#include "scan/targets.hpp"

namespace scan {

class RoutingTable {
 public:
  // Opens the routing table. If `interface` is not empty, only routes through that interface are
  // considered. On failure, returns a message for the user.
  static std::expected<RoutingTable, std::string> open(const std::string& interface);

  // Returns the route to the address. If open() was given an interface that has no route to the
  // address, the address is assumed to be on that interface's link.
  Route find(const Address& ip) const;

 private:
  RoutingTable(base::FileDescriptor socket, unsigned interface_index)
      : socket_(std::move(socket)), interface_index_(interface_index) {}

  base::FileDescriptor socket_;
  unsigned interface_index_;  // 0 means any interface.
};

}  // namespace scan
