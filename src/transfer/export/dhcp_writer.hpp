// Writes the address plan as a file for Kea, dnsmasq or ISC dhcpd, one subnet after the other.
// Whatever the plan contains, the server accepts the file: an allocation that it would reject or
// misread is left out, and a comment says so. Equal plans give equal bytes. Pure.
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

// A reservation with this tag is a pool. It is also the default tag of the exported networks.
inline constexpr std::string_view dhcp_tag = ipam::dhcp_pool_tag;
// Begins a line that names an address or a setting which is not served as the plan says.
inline constexpr std::string_view left_out_comment = "# left out: ";

class ExportWriter {
 public:
  // REQUIRES: is_dhcp_format(format).
  explicit ExportWriter(ExportFormat format)
      : format_(format), is_rehearsal_(format == ExportFormat::dnsmasq) {}

  // For dnsmasq, the name of a host depends on the hosts of later subnets. The caller therefore
  // passes the plan twice, and discards the output of the first time, which is the rehearsal.
  bool is_rehearsal() const { return is_rehearsal_; }
  void end_rehearsal();

  void begin(std::string& out) const;
  void end(std::string& out) const;

  // The networks must arrive in the order of their prefixes, so that each one follows those from
  // which it inherits settings. This function takes a network that is outside all subnets.
  void pass_network(const ipam::Network& network);
  // REQUIRES: the network is IPv4, and the previous subnet has been written.
  void open_subnet(std::string& out, const ipam::Network& network);
  // These take the contents of the subnet and of its children. All pools come first, and each
  // network comes directly before its allocations.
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
  // Addresses that are in use. The key is the first address and the id of the allocation.
  struct Used {
    Number last = 0;
    std::string mac = {};  // It is empty if this is not a host.
    std::string hostname = {};
    std::string problem = {};  // Why it is left out.
    std::string boot = {};     // The JSON members for boot settings that differ from the subnet's.
  };
  using UsedMap = std::map<std::pair<Number, std::uint64_t>, Used>;
  struct Holder {
    ipam::AllocationId id;
    Number address = 0;
  };
  // The oldest host whose name has a certain first label.
  struct LabelHolder {
    Holder oldest;
    std::string hostname;
    std::size_t host_count = 0;  // The hosts with this label that have not been written yet.
  };
  struct EnclosingNetwork {
    ipam::Prefix prefix;
    Settings settings;                           // They include the inherited ones.
    std::vector<OwnSettings::Problem> problems;  // They have not been written yet.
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
  std::vector<EnclosingNetwork> networks_;  // The latest network is last, after its ancestors.
  std::map<std::string, LabelHolder> labels_;

  // These describe the open subnet.
  ipam::UsableRange usable_;
  Settings subnet_settings_;
  std::map<Number, Number> pools_;  // The first and last addresses of ranges that do not overlap.
  UsedMap used_;
  std::map<std::string, Holder> oldest_by_mac_;

  // These give the position of write_more().
  Pass pass_ = Pass::duplicates;
  UsedMap::key_type next_;
  Number cursor_ = 0;  // The current pass has dealt with all lower addresses.
  bool has_elements_ = false;  // The open JSON list is not empty.
};

}  // namespace transfer::dhcp
