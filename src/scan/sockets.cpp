#include "scan/sockets.hpp"

#include <fmt/format.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

namespace scan {
namespace {

// The number of sockets over which echo requests are spread. A request stays in its socket's send
// buffer for up to three seconds while the kernel resolves the address with ARP. At
// attached_echo_rate_max, these requests would fill the buffer of a single socket.
constexpr std::size_t echo_socket_count = 8;
// One call of receive() reads at most this many packets from a socket, so that a flood of packets
// cannot delay the probes indefinitely.
constexpr int packets_per_receive_max = 256;
// A router lowers the hop limit, so this value proves that a packet comes from the link (RFC 4861).
constexpr int link_hop_limit = 255;
// All hosts of a link answer Method::group_echo at once. The kernel may grant less than this.
constexpr int receive_buffer_bytes = 4 << 20;
constexpr int socket_flags = SOCK_NONBLOCK | SOCK_CLOEXEC;

// The buffer for one received packet. A longer packet is truncated, which is harmless because every
// valid reply fits.
using PacketBuffer = std::array<char, 128>;

template <typename SocketAddress>
int send_packet(int socket, const std::string& packet, const SocketAddress& to) {
  const ssize_t sent = ::sendto(socket, packet.data(), packet.size(), 0,
                                reinterpret_cast<const sockaddr*>(&to), sizeof to);
  return sent < 0 ? errno : 0;
}

template <typename SocketAddress>
std::optional<std::string_view> receive_packet(int socket, PacketBuffer& buffer,
                                               SocketAddress& from) {
  socklen_t from_size = sizeof from;
  const ssize_t size = ::recvfrom(socket, buffer.data(), buffer.size(), 0,
                                  reinterpret_cast<sockaddr*>(&from), &from_size);
  if (size < 0) return std::nullopt;
  return std::string_view(buffer.data(), static_cast<std::size_t>(size));
}

// The arguments of sendmsg() and recvmsg() for an ICMPv6 message. It points to its own members.
struct Icmpv6Message {
  Icmpv6Message(char* bytes, std::size_t size) : data{bytes, size} {
    header.msg_name = &peer;
    header.msg_namelen = sizeof peer;
    header.msg_iov = &data;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = control.size();
  }
  Icmpv6Message(const Icmpv6Message&) = delete;
  Icmpv6Message& operator=(const Icmpv6Message&) = delete;

  // Returns the received control value of this type, or zeros.
  template <typename Value>
  Value control_value(int type) {
    Value value{};
    for (cmsghdr* one = CMSG_FIRSTHDR(&header); one != nullptr; one = CMSG_NXTHDR(&header, one))
      if (one->cmsg_level == IPPROTO_IPV6 && one->cmsg_type == type)
        std::memcpy(&value, CMSG_DATA(one), sizeof value);
    return value;
  }

  iovec data;
  sockaddr_in6 peer{};
  alignas(cmsghdr) std::array<char, 128> control{};
  msghdr header{};
};

// The kernel chooses the source address if `source` has none, and also the interface if it is null.
int send_icmpv6(int socket, std::string packet, const Address& to, const LocalAddress* source) {
  Icmpv6Message message(packet.data(), packet.size());
  message.peer.sin6_family = AF_INET6;
  std::memcpy(&message.peer.sin6_addr, bytes_of(to).data(), sizeof(in6_addr));
  in6_pktinfo from{};
  if (source != nullptr) {
    message.peer.sin6_scope_id = from.ipi6_ifindex = static_cast<unsigned>(source->interface_index);
    if (is_ipv6(source->ip))
      std::memcpy(&from.ipi6_addr, bytes_of(source->ip).data(), sizeof(in6_addr));
  }
  const cmsghdr control{CMSG_LEN(sizeof from), IPPROTO_IPV6, IPV6_PKTINFO};
  std::memcpy(message.control.data(), &control, sizeof control);
  std::memcpy(message.control.data() + CMSG_LEN(0), &from, sizeof from);
  message.header.msg_controllen = CMSG_SPACE(sizeof from);
  return ::sendmsg(socket, &message.header, 0) < 0 ? errno : 0;
}

void set_socket_option(int socket, int level, int name, int value) {
  ::setsockopt(socket, level, name, &value, sizeof value);
}

}  // namespace

bool Sockets::open_neighbor() {
  arp_ = base::FileDescriptor(::socket(AF_PACKET, SOCK_DGRAM | socket_flags, htons(ETHERTYPE_ARP)));
  // This fails on a machine without IPv6, which then has no IPv6 targets either.
  const int socket = ::socket(AF_INET6, SOCK_RAW | socket_flags, IPPROTO_ICMPV6);
  solicitations_ = base::FileDescriptor(socket);
  if (solicitations_.is_open()) {
    set_socket_option(socket, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, link_hop_limit);
    set_socket_option(socket, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 0);
    set_socket_option(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
    set_socket_option(socket, IPPROTO_IPV6, IPV6_RECVHOPLIMIT, 1);
    set_socket_option(socket, SOL_SOCKET, SO_RCVBUF, receive_buffer_bytes);
  }
  return arp_.is_open();
}

std::expected<void, std::string> Sockets::open_echo(ipam::Family family,
                                                    const std::string& interface) {
  const bool is_ipv4 = family == ipam::Family::ipv4;
  std::vector<base::FileDescriptor>& sockets = is_ipv4 ? ipv4_echo_ : ipv6_echo_;
  for (bool is_raw = false; sockets.size() < echo_socket_count;) {
    const int type = (is_raw ? SOCK_RAW : SOCK_DGRAM) | socket_flags;
    const int socket =
        is_ipv4 ? ::socket(AF_INET, type, IPPROTO_ICMP) : ::socket(AF_INET6, type, IPPROTO_ICMPV6);
    if (socket < 0 && sockets.empty() && !is_raw) {
      is_raw = true;
      if (is_ipv4) is_ipv4_echo_raw_ = true;
      continue;
    }
    if (socket < 0)
      return std::unexpected(fmt::format(
          "cannot open a socket for probes: {}. Run the command with `sudo -E` or the capability "
          "CAP_NET_RAW, or include your group ({}) in the sysctl net.ipv4.ping_group_range",
          std::strerror(errno), ::getegid()));
    sockets.emplace_back(socket);
    if (!interface.empty() && ::setsockopt(socket, SOL_SOCKET, SO_BINDTODEVICE, interface.data(),
                                           static_cast<socklen_t>(interface.size())) != 0)
      return std::unexpected(
          fmt::format("cannot use the interface '{}': {}. Run the command with "
                      "`sudo -E` or with the capability CAP_NET_RAW",
                      interface, std::strerror(errno)));
  }
  return {};
}

int Sockets::send(const Target& target) {
  if (target.method == Method::group_echo) return send_group_echo(*target.source);
  if (target.method == Method::neighbor) {
    const Mac mac = target.source->mac.value_or(Mac{});
    if (is_ipv6(target.ip))
      return send_icmpv6(solicitations_.get(), neighbor_solicitation(mac, target.ip),
                         solicited_node_group(target.ip), target.source);
    sockaddr_ll to{};
    to.sll_family = AF_PACKET;
    to.sll_protocol = htons(ETHERTYPE_ARP);
    to.sll_ifindex = target.source->interface_index;
    to.sll_halen = ETHER_ADDR_LEN;
    std::fill_n(to.sll_addr, ETHER_ADDR_LEN, 0xff);
    return send_packet(arp_.get(), arp_request(mac, target.source->ip, target.ip), to);
  }
  const auto& sockets = is_ipv6(target.ip) ? ipv6_echo_ : ipv4_echo_;
  const int socket = sockets[echoes_sent_++ % echo_socket_count].get();
  if (is_ipv6(target.ip))
    return send_icmpv6(socket, echo_request(target.ip, token_), target.ip, target.source);
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_addr.s_addr = htonl(static_cast<std::uint32_t>(target.ip.value));
  return send_packet(socket, echo_request(target.ip, token_), to);
}

int Sockets::send_group_echo(const LocalAddress& source) {
  const std::string packet = echo_request(all_nodes, token_);
  if (solicitations_.is_open())
    return send_icmpv6(solicitations_.get(), packet, all_nodes, &source);
  // A datagram socket ignores the source address of a message, so it must be bound to it.
  base::FileDescriptor socket(::socket(AF_INET6, SOCK_DGRAM | socket_flags, IPPROTO_ICMPV6));
  if (!socket.is_open()) return errno;
  sockaddr_in6 from{};
  from.sin6_family = AF_INET6;
  from.sin6_scope_id = static_cast<unsigned>(source.interface_index);
  std::memcpy(&from.sin6_addr, bytes_of(source.ip).data(), sizeof(in6_addr));
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&from), sizeof from) != 0)
    return errno;
  set_socket_option(socket.get(), SOL_SOCKET, SO_RCVBUF, receive_buffer_bytes);
  const int error = send_icmpv6(socket.get(), packet, all_nodes, &source);
  if (error == 0) ipv6_echo_.push_back(std::move(socket));
  return error;
}

void Sockets::receive(Time timeout, Sweep& sweep) {
  std::vector<pollfd> sockets = {{arp_.get(), POLLIN, 0}};  // poll ignores a negative descriptor.
  for (const auto& socket : ipv4_echo_) sockets.push_back({socket.get(), POLLIN, 0});
  sockets.push_back({solicitations_.get(), POLLIN, 0});
  for (const auto& socket : ipv6_echo_) sockets.push_back({socket.get(), POLLIN, 0});
  const auto seconds = std::chrono::floor<std::chrono::seconds>(timeout);
  const timespec wait{seconds.count(), std::chrono::nanoseconds(timeout - seconds).count()};
  if (::ppoll(sockets.data(), sockets.size(), &wait, nullptr) <= 0) return;
  const auto receive_at = [&](std::size_t at) {
    if (at == 0) return receive_arp(sweep);
    return at <= ipv4_echo_.size() ? receive_echo(sockets[at].fd, sweep)
                                   : receive_icmpv6(sockets[at].fd, sweep);
  };
  for (std::size_t at = 0; at < sockets.size(); ++at) {
    bool has_more = sockets[at].revents != 0;
    for (int count = 0; has_more && count < packets_per_receive_max; ++count)
      has_more = receive_at(at);
  }
}

bool Sockets::receive_arp(Sweep& sweep) const {
  PacketBuffer buffer{};
  sockaddr_ll from{};
  const auto packet = receive_packet(arp_.get(), buffer, from);
  if (!packet) return false;
  // Ignore frames that are addressed to other hosts or other VLANs. The socket receives such frames
  // if the interface is in promiscuous mode.
  if (from.sll_pkttype == PACKET_OTHERHOST) return true;
  if (const auto reply = parse_arp_reply(*packet))
    sweep.on_neighbor_reply(*reply, from.sll_ifindex);
  return true;
}

bool Sockets::receive_echo(int socket, Sweep& sweep) const {
  PacketBuffer buffer{};
  sockaddr_in from{};
  const auto packet = receive_packet(socket, buffer, from);
  if (!packet) return false;
  const Address sender = address_in(from.sin_addr);
  if (is_echo_reply(is_ipv4_echo_raw_ ? ip_payload(*packet) : *packet, sender, token_))
    sweep.on_echo_reply(sender);
  return true;
}

bool Sockets::receive_icmpv6(int socket, Sweep& sweep) const {
  PacketBuffer buffer{};
  Icmpv6Message message(buffer.data(), buffer.size());
  const ssize_t size = ::recvmsg(socket, &message.header, 0);
  if (size < 0) return false;
  const std::string_view packet(buffer.data(), static_cast<std::size_t>(size));
  const Address sender = address_in(message.peer.sin6_addr);
  if (is_echo_reply(packet, sender, token_)) sweep.on_echo_reply(sender);
  if (is_echo_reply(packet, all_nodes, token_)) sweep.on_group_reply(sender);
  const auto reply = parse_neighbor_advertisement(packet);
  if (reply && message.control_value<int>(IPV6_HOPLIMIT) == link_hop_limit)
    sweep.on_neighbor_reply(
        *reply, static_cast<int>(message.control_value<in6_pktinfo>(IPV6_PKTINFO).ipi6_ifindex));
  return true;
}

}  // namespace scan
