// Writes the address plan as a file for Kea, dnsmasq or ISC dhcpd, one subnet after the other. The
// file is always valid, because an allocation that the DHCP server would reject or misread is left
// out, and a comment says so. The same address plan always produces the same bytes. This code does
// no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/model.hpp"
#include "transfer/export/dhcp_settings.hpp"
#include "transfer/export/writer.hpp"

namespace transfer::dhcp {

// A reservation with this tag is a DHCP pool. By default, the same tag selects the networks to
// export.
inline constexpr std::string_view dhcp_tag = ipam::dhcp_pool_tag;
// The prefix of a comment line about an address or a setting that could not be exported as the
// address plan defines it.
inline constexpr std::string_view left_out_comment = "# left out: ";

class ExportWriter {
 public:
  // REQUIRES: is_dhcp_format(format).
  explicit ExportWriter(ExportFormat format)
      : format_(format), is_rehearsal_(format == ExportFormat::dnsmasq) {}

  // Returns true during the first of two passes over the address plan, called the rehearsal, whose
  // output the caller discards. Only dnsmasq needs it, because there the name of a host depends on
  // the hosts of later subnets.
  bool is_rehearsal() const { return is_rehearsal_; }
  void end_rehearsal();

  void begin(std::string& out) const;
  void end(std::string& out) const;

  // Takes a network that is outside all exported subnets, so that its children can inherit its
  // settings. All networks must arrive in the order of their prefixes, so that parents come before
  // their children.
  void pass_network(const ipam::Network& network);
  // Begins the DHCP subnet for this network. REQUIRES: the network is IPv4, and the previous subnet
  // has been written.
  void open_subnet(std::string& out, const ipam::Network& network);
  // These functions take the contents of the open subnet and of its child networks. All pools come
  // first, and each network comes directly before its allocations.
  void add_pool(std::string& out, const ipam::Reservation& reservation);
  void add_network(std::string& out, const ipam::Network& network);
  void add_allocation(std::string& out, const ipam::Allocation& allocation);
  void add_quarantine(const ipam::Quarantine& quarantine);
  // Returns the lowest address of the subnet's pools that is not below `from`.
  std::optional<ipam::Address> next_in_pool(ipam::U128 from) const;
  // Writes a few lines at most, so that the caller can interrupt a large subnet. Returns false once
  // the subnet is complete.
  bool write_more(std::string& out);

 private:
  // An IPv4 address. It has 64 bits, so that the address after the last one does not wrap around.
  using Number = std::uint64_t;
  // A range of addresses that is in use. In UsedMap, its key is the first address and the ID of the
  // allocation.
  struct Used {
    Number last = 0;
    std::string mac = {};  // Empty unless the range is a single host.
    std::string hostname = {};
    std::string problem = {};  // The reason why the host is left out of the file, or empty.
    std::string boot = {};     // The JSON members for boot settings that differ from the subnet's.
  };
  using UsedMap = std::map<std::pair<Number, std::uint64_t>, Used>;
  struct Holder {
    ipam::AllocationId id;
    Number address = 0;
  };
  // Tracks the oldest host among those whose hostnames have the same first label.
  struct LabelHolder {
    Holder oldest;
    std::string hostname;
    // The number of hosts with this label that have not been written yet.
    std::size_t host_count = 0;
  };
  struct EnclosingNetwork {
    ipam::Prefix prefix;
    Settings settings;  // The network's settings, including the inherited ones.
    // The problems that have not been written to the file yet.
    std::vector<OwnSettings::Problem> problems;
  };
  enum class Pass : std::uint8_t { duplicates, pools, hosts, cleanup };

  void enter(const ipam::Network& network, SettingScope scope);
  void write_network_problems(std::string& out);
  std::string boot_members(std::string& out, const Settings& settings, Number address) const;
  bool claims_label(std::string& out, const Holder& host, const std::string& hostname);
  // Returns the first pool address that is not below `from`, or a number above all addresses.
  Number pool_address_from(Number from) const;
  void add_used(Number first, std::uint64_t id, Used used);
  void start_pass(Pass pass);
  void check_next(std::string& out);
  void write_next_pool(std::string& out);
  void write_next_host(std::string& out);
  void write_host(std::string& out, const Holder& holder, const Used& host);
  void write_element(std::string& out, std::string_view element);
  void close_list(std::string& out);

  const ExportFormat format_;
  bool is_rehearsal_;
  bool has_subnets_ = false;
  // The most recently added network, preceded by its ancestors.
  std::vector<EnclosingNetwork> networks_;
  std::map<std::string, LabelHolder> labels_;

  // The following members describe the open subnet.
  ipam::UsableRange usable_;
  Settings subnet_settings_;
  // Maps the first address of each pool to its last address. The pools do not overlap.
  std::map<Number, Number> pools_;
  UsedMap used_;
  std::map<std::string, Holder> oldest_by_mac_;

  // The following members record where write_more() continues.
  Pass pass_ = Pass::duplicates;
  UsedMap::key_type next_;
  Number cursor_ = 0;          // The current pass has handled all addresses below this one.
  bool has_elements_ = false;  // True if the open JSON list already has an element.
};

}  // namespace transfer::dhcp
