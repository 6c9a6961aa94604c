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

namespace scan {
namespace {

// The number of sockets over which echo requests are spread. A request stays in its socket's send
// buffer for up to three seconds while the kernel resolves the address with ARP. At
// attached_echo_rate_max, these requests would fill the buffer of a single socket.
constexpr std::size_t echo_socket_count = 8;
// One call of receive() reads at most this many packets from a socket, so that a flood of packets
// cannot delay the probes indefinitely.
constexpr int packets_per_receive_max = 256;
constexpr int socket_flags = SOCK_NONBLOCK | SOCK_CLOEXEC;

// The buffer for one received packet. A longer packet is truncated, which is harmless because every
// valid reply fits.
using PacketBuffer = std::array<char, 128>;

template <typename Address>
int send_packet(int socket, const std::string& packet, const Address& to) {
  const ssize_t sent = ::sendto(socket, packet.data(), packet.size(), 0,
                                reinterpret_cast<const sockaddr*>(&to), sizeof to);
  return sent < 0 ? errno : 0;
}

template <typename Address>
std::optional<std::string_view> receive_packet(int socket, PacketBuffer& buffer, Address& from) {
  socklen_t from_size = sizeof from;
  const ssize_t size = ::recvfrom(socket, buffer.data(), buffer.size(), 0,
                                  reinterpret_cast<sockaddr*>(&from), &from_size);
  if (size < 0) return std::nullopt;
  return std::string_view(buffer.data(), static_cast<std::size_t>(size));
}

}  // namespace

bool Sockets::open_arp() {
  arp_ = base::FileDescriptor(::socket(AF_PACKET, SOCK_DGRAM | socket_flags, htons(ETHERTYPE_ARP)));
  return arp_.is_open();
}

base::Result<base::Ok, std::string> Sockets::open_echo(const std::string& interface) {
  while (echo_.size() < echo_socket_count) {
    const int type = is_echo_raw_ ? SOCK_RAW : SOCK_DGRAM;
    const int socket = ::socket(AF_INET, type | socket_flags, IPPROTO_ICMP);
    if (socket < 0 && echo_.empty() && !is_echo_raw_) {
      is_echo_raw_ = true;
      continue;
    }
    if (socket < 0)
      return base::fail(fmt::format(
          "cannot open a socket for probes: {}. Run the command as root or with the capability "
          "CAP_NET_RAW, or include your group ({}) in the sysctl net.ipv4.ping_group_range",
          std::strerror(errno), ::getegid()));
    echo_.emplace_back(socket);
    if (!interface.empty() && ::setsockopt(socket, SOL_SOCKET, SO_BINDTODEVICE, interface.data(),
                                           static_cast<socklen_t>(interface.size())) != 0)
      return base::fail(fmt::format("cannot use the interface '{}': {}. Run the command as root or "
                                    "with the capability CAP_NET_RAW",
                                    interface, std::strerror(errno)));
  }
  return base::Ok{};
}

int Sockets::send(const Target& target) {
  if (target.method == Method::arp) {
    sockaddr_ll to{};
    to.sll_family = AF_PACKET;
    to.sll_protocol = htons(ETHERTYPE_ARP);
    to.sll_ifindex = target.source->interface_index;
    to.sll_halen = ETHER_ADDR_LEN;
    std::fill_n(to.sll_addr, ETHER_ADDR_LEN, 0xff);
    const Mac mac = target.source->mac.value_or(Mac{});
    return send_packet(arp_.get(), arp_request(mac, target.source->ip, target.ip), to);
  }
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_addr.s_addr = htonl(target.ip);
  const int socket = echo_[echoes_sent_++ % echo_.size()].get();
  return send_packet(socket, echo_request(target.ip, token_), to);
}

void Sockets::receive(Time timeout, Sweep& sweep) {
  std::vector<pollfd> sockets = {{arp_.get(), POLLIN, 0}};  // poll ignores a negative descriptor.
  for (const base::FileDescriptor& socket : echo_) sockets.push_back({socket.get(), POLLIN, 0});
  const auto seconds = std::chrono::floor<std::chrono::seconds>(timeout);
  const timespec wait{seconds.count(), std::chrono::nanoseconds(timeout - seconds).count()};
  if (::ppoll(sockets.data(), sockets.size(), &wait, nullptr) <= 0) return;
  for (const pollfd& socket : sockets) {
    bool has_more = socket.revents != 0;
    for (int count = 0; has_more && count < packets_per_receive_max; ++count)
      has_more = socket.fd == arp_.get() ? receive_arp(sweep) : receive_echo(socket.fd, sweep);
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
  if (const auto reply = parse_arp_reply(*packet)) sweep.on_arp_reply(*reply, from.sll_ifindex);
  return true;
}

bool Sockets::receive_echo(int socket, Sweep& sweep) const {
  PacketBuffer buffer{};
  sockaddr_in from{};
  const auto packet = receive_packet(socket, buffer, from);
  if (!packet) return false;
  const Ipv4 sender = ntohl(from.sin_addr.s_addr);
  if (is_echo_reply(is_echo_raw_ ? ip_payload(*packet) : *packet, sender, token_))
    sweep.on_echo_reply(sender);
  return true;
}

}  // namespace scan
