// Reads formats with one item per line: network lists, hosts(5) and dnsmasq configurations. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "ipam/model/address.hpp"
#include "transfer/format_reader.hpp"

namespace transfer {

class ListReader : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) final;
  void finish(Findings& findings) final;

 protected:
  virtual void end(Findings&) {}
  // `comment` is what follows a "#", or stands alone after a ";" or "//"; `text` is not empty.
  virtual void line(std::string_view text, std::string_view comment, std::uint64_t number,
                    Findings& findings) = 0;

 private:
  void take(std::string_view line, Findings& findings);

  std::string unfinished_;
  std::uint64_t number_ = 0;
};

// A network a line; what follows it is its description.
class PrefixReader final : public ListReader {
 protected:
  void line(std::string_view text, std::string_view comment, std::uint64_t number,
            Findings& findings) override;
};

// An address and its names, which may stand in several lines; those of the machine itself are left
// out.
class HostsReader final : public ListReader {
 protected:
  void line(std::string_view text, std::string_view comment, std::uint64_t number,
            Findings& findings) override;
  void end(Findings& findings) override;

 private:
  struct Host {
    std::uint64_t number = 0;  // of its first line
    std::string name;
    std::string aliases;
    std::string comment;
  };
  std::map<ipam::Address, Host> hosts_;
};

// dhcp-host and dhcp-range; other settings are left out.
class DnsmasqReader final : public ListReader {
 public:
  // A line of a file with nothing but hosts: the value of dhcp-host, its MAC address first.
  static bool is_host(std::string_view line);

 protected:
  void line(std::string_view text, std::string_view comment, std::uint64_t number,
            Findings& findings) override;

 private:
  static void host(std::string_view value, std::string_view comment, std::uint64_t number,
                   Findings& findings);
  static void range(std::string_view value, std::string_view comment, std::uint64_t number,
                    Findings& findings);
};

}  // namespace transfer
