// Writes the address plan as a file for Kea, dnsmasq or ISC dhcpd, subnet by subnet. If the DHCP
// server would reject or misread an allocation, the allocation is replaced with a comment, so the
// file is always valid. The same address plan always produces the same bytes. This code does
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
#include "ipam/model/addresses/vacated_range.hpp"
#include "ipam/model/commands/addresses.hpp"
#include "ipam/model/model.hpp"
#include "transfer/export/dhcp_settings.hpp"
#include "transfer/export/writer.hpp"

namespace transfer::dhcp {

// A reservation with this tag is a DHCP pool. By default, the same tag selects the networks to
// export.
inline constexpr std::string_view dhcp_tag = ipam::dhcp_pool_tag;
// The prefix of the comment lines that report an address or a setting which could not be exported.
inline constexpr std::string_view left_out_comment = "# left out: ";

// Returns whether the hostname can be written to the file. dnsmasq would misread "ignore" as an
// instruction, "12h" and "infinite" as lease times, and "10.0.0.9" as an address. The same rule
// applies to Kea and dhcpd, so that a host has the same name in every format.
bool is_safe_hostname(std::string_view name);

struct ExportChoices {
  ExportFormat format = ExportFormat::kea;  // is_dhcp_format() must accept it.
  bool has_boot_settings = false;           // With this, dhcpd's hosts get their boot settings.
  bool knows_options = true;                // See read_settings().
};

class ExportWriter {
 public:
  explicit ExportWriter(const ExportChoices& choices)
      : format_(choices.format),
        knows_options_(choices.knows_options),
        network_settings_(is_kea() ? UsedSettings::all : UsedSettings::none),
        host_settings_(choices.has_boot_settings ? UsedSettings::of_dhcpd : network_settings_),
        is_rehearsal_(format_ == ExportFormat::dnsmasq) {}

  ipam::Family family() const { return dhcp_family_of(format_); }

  // Returns true during the rehearsal. The rehearsal is an extra first pass over the address plan,
  // and the caller discards its output. Only dnsmasq needs it, because a host's name can conflict
  // with the name of a host in a later subnet.
  bool is_rehearsal() const { return is_rehearsal_; }
  void end_rehearsal();

  void begin(std::string& out) const;
  void end(std::string& out) const;

  // Records the settings of a network that is not exported, so that its child networks can inherit
  // them. Networks must be passed in prefix order, which puts parents before their children.
  void pass_network(const ipam::Network& network);
  // Begins the DHCP subnet for this network. REQUIRES: the network has the format's family, and the
  // previous subnet has been written.
  void open_subnet(std::string& out, const ipam::Network& network);
  // These functions add the contents of the open subnet and of its child networks. Add all pools
  // first. Then add each network, directly followed by its allocations.
  void add_pool(std::string& out, const ipam::Reservation& reservation);
  void add_network(std::string& out, const ipam::Network& network);
  void add_allocation(std::string& out, const ipam::Allocation& allocation);
  void add_quarantine(const ipam::Quarantine& quarantine);
  // Adds vacated addresses after all of the above, which take precedence. It stops at the first
  // address in use, and returns the address with which the caller must continue.
  ipam::U128 add_vacated(const ipam::VacatedRange& range);
  // Returns the part of the open subnet's next pool that lies at or after `from`. It never has the
  // highest IPv6 address, so the caller can continue after its end.
  std::optional<ipam::AddressRange> next_in_pool(ipam::U128 from) const;
  // Writes a few lines at most, so that the caller can interrupt a large subnet. Returns false once
  // the subnet is complete.
  bool write_more(std::string& out);

 private:
  using Number = ipam::U128;  // An address of family().
  // A range of addresses that is in use. Its key in UsedMap is the pair of its first address and
  // its allocation ID.
  struct Used {
    Number last = 0;
    // These two are empty unless the range is a single host. Only IPv6 uses a DUID.
    std::string mac = {};
    std::string duid = {};
    std::string hostname = {};
    std::string problem = {};  // The reason why the host is left out of the file, or empty.
    std::string own = {};      // The host's own settings, in the syntax of the file.

    bool is_host() const { return !mac.empty() || !duid.empty(); }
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
    Settings settings;  // These two include what the network inherits.
    Options options;
    // The problems that have not been written to the file yet.
    std::vector<OwnSettings::Problem> problems;
  };
  enum class Pass : std::uint8_t { duplicates, pools, hosts, cleanup };

  bool is_kea() const { return is_kea_format(format_); }
  std::string text_of(Number address) const {
    return ipam::to_string(ipam::Address{family(), address});
  }
  OwnSettings settings_in(const ipam::Metadata& metadata, SettingScope scope,
                          UsedSettings used) const {
    return read_settings(metadata, scope, family(), used, knows_options_);
  }
  std::string rival_problem(const Used& host, std::uint64_t id) const;
  void enter(const ipam::Network& network, SettingScope scope);
  void write_network_problems(std::string& out);
  std::string boot_members(std::string& out, const Settings& settings, Number address) const;
  bool claims_label(std::string& out, const Holder& host, const std::string& hostname);
  // Returns the first pool address at or after `from`, or `beyond_addresses` if there is none.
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
  const bool knows_options_;
  const UsedSettings network_settings_;
  const UsedSettings host_settings_;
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
  std::map<std::string, Holder> oldest_by_duid_;

  // The following members record where write_more() continues.
  Pass pass_ = Pass::duplicates;
  UsedMap::key_type next_;
  Number cursor_ = 0;          // The current pass has handled all addresses below this one.
  bool has_elements_ = false;  // True if the open JSON list already has an element.
};

}  // namespace transfer::dhcp
