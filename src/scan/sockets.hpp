// The sockets that send a scan's probes and receive the replies. Only the thread that runs the scan
// command uses them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "base/file_descriptor.hpp"
#include "scan/sweep.hpp"

namespace scan {

class Sockets {
 public:
  // `token` distinguishes this scan's echo replies from those of other programs.
  explicit Sockets(std::uint32_t token) : token_(token) {}

  // Opens the sockets for Method::neighbor. Returns false if the process lacks the privilege.
  bool open_neighbor();
  // Opens the echo sockets of one family, unless they are open. If `interface` is not empty, they
  // are bound to that interface. On failure, returns a message for the user.
  std::expected<void, std::string> open_echo(ipam::Family family, const std::string& interface);

  // Sends one probe, and returns 0 or the errno value. REQUIRES: the sockets for the target's
  // method are open.
  int send(const Target& target);
  // Waits up to `timeout` for packets, and passes each reply to `sweep`.
  void receive(Time timeout, Sweep& sweep);

 private:
  int send_group_echo(const LocalAddress& source);
  bool receive_arp(Sweep& sweep) const;
  bool receive_echo(int socket, Sweep& sweep) const;
  bool receive_icmpv6(int socket, Sweep& sweep) const;

  const std::uint32_t token_;
  base::FileDescriptor arp_, solicitations_;
  std::vector<base::FileDescriptor> ipv4_echo_, ipv6_echo_;
  bool is_ipv4_echo_raw_ = false;
  std::size_t echoes_sent_ = 0;
};

}  // namespace scan
