#include "scan/routes.hpp"

#include <fmt/format.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>

#include "base/file_descriptor.hpp"

namespace scan {
namespace {

// A route request in the layout of rtnetlink(7). The size of every member is a multiple of four
// bytes, so the struct has no padding.
struct RouteRequest {
  nlmsghdr header;
  rtmsg route;
  rtattr interface_header;
  std::uint32_t interface_index;
  rtattr destination_header;
  std::array<char, 16> destination;  // Only the first four bytes are sent for IPv4.
};

// Reads a struct from the message at offset `at`. Bytes that are missing at the end of the message
// are read as zeros.
template <typename Part>
Part netlink_part(std::string_view message, std::size_t at) {
  Part part{};
  if (at < message.size())
    std::memcpy(&part, message.data() + at, std::min(sizeof part, message.size() - at));
  return part;
}

Route parse_route(std::string_view message) {
  if (netlink_part<nlmsghdr>(message, 0).nlmsg_type != RTM_NEWROUTE)
    return {.error = -netlink_part<int>(message, sizeof(nlmsghdr))};
  Route route{.is_on_link = netlink_part<rtmsg>(message, sizeof(nlmsghdr)).rtm_type == RTN_UNICAST};
  for (std::size_t at = sizeof(nlmsghdr) + sizeof(rtmsg); at < message.size();) {
    const auto attribute = netlink_part<rtattr>(message, at);
    if (attribute.rta_len < sizeof(rtattr)) break;
    if (attribute.rta_type == RTA_OIF)
      route.interface_index = netlink_part<int>(message, at + sizeof(rtattr));
    if (attribute.rta_type == RTA_GATEWAY || attribute.rta_type == RTA_VIA)
      route.is_on_link = false;
    at += RTA_ALIGN(attribute.rta_len);
  }
  return route;
}

}  // namespace

std::expected<RoutingTable, std::string> RoutingTable::open(const std::string& interface) {
  base::FileDescriptor socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  if (socket.get() < 0)
    return std::unexpected(fmt::format("cannot read the routing table: {}", std::strerror(errno)));
  return RoutingTable(std::move(socket),
                      interface.empty() ? 0 : ::if_nametoindex(interface.c_str()));
}

Route RoutingTable::find(const Address& ip) const {
  RouteRequest request{};
  const std::size_t ip_bytes =
      bytes_of(ip).copy(request.destination.data(), request.destination.size());
  request.header.nlmsg_len =
      static_cast<std::uint32_t>(sizeof request - request.destination.size() + ip_bytes);
  request.header.nlmsg_type = RTM_GETROUTE;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.route.rtm_family = is_ipv6(ip) ? AF_INET6 : AF_INET;
  request.route.rtm_dst_len = static_cast<unsigned char>(ipam::bits_of(ip.family));
  request.destination_header = {static_cast<unsigned short>(sizeof(rtattr) + ip_bytes), RTA_DST};
  request.interface_header = {sizeof(rtattr) + sizeof request.interface_index, RTA_OIF};
  request.interface_index = interface_index_;
  if (::send(socket_.get(), &request, request.header.nlmsg_len, 0) < 0) return {.error = errno};
  // Read the response without waiting. The kernel has queued it before send() returns.
  std::array<char, 1024> buffer{};
  const ssize_t size = ::recv(socket_.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (size < 0) return {.error = errno};
  const Route route = parse_route({buffer.data(), static_cast<std::size_t>(size)});
  // For IPv4, the kernel itself assumes that the address is on the link.
  if (is_ipv6(ip) && route.error == ENETUNREACH && interface_index_ != 0)
    return {.interface_index = static_cast<int>(interface_index_), .is_on_link = true};
  return route;
}

}  // namespace scan
