// Finds the boot settings of each host in dhcpd.conf, and whether dhcpd sends the name of its
// declaration. A statement applies to its entire block, even to earlier hosts, so the result is
// known only at the end of the file. The reader of dhcpd.conf owns this class, which does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/export/dhcp_settings.hpp"
#include "transfer/inventory/inventory.hpp"

namespace transfer::dhcp {

class HostScopes {
 public:
  // The inventory outlives this object.
  explicit HostScopes(Inventory& inventory) : inventory_(inventory) {}

  void begin_block(const Statement& header);
  void end_block();
  // Reads a statement of the current block. Returns true for a boot setting, which this class
  // reports as ignored if no host gets it.
  bool read(const Statement& statement);
  // Records an address of the current block, which is a host declaration.
  void add_host(const ipam::Address& address);
  // Completes the hosts of the inventory. Call it once, before Inventory::finish().
  void finish();

 private:
  struct Statements {
    // The metadata value of each boot setting, or nullopt if metadata cannot express the setting.
    std::map<const SettingKind*, std::optional<std::string>> boot = {};
    std::optional<bool> sends_label = {};
  };
  struct Scope {
    // Only a scope of hosts, which is a host or a group without subnets, passes on its boot
    // settings. A class overrides those of any other scope, but would not override a host's copy.
    enum class Kind : std::uint8_t { hosts, condition, other };
    Kind kind = Kind::other;
    std::size_t first_host = 0;  // An index into hosts_.
    Statements own = {};
  };
  struct DeclaredHost {
    ipam::Address address;
    Statements effective = {};
  };

  void pass_to_hosts(const Scope& scope);

  Inventory& inventory_;
  std::vector<Scope> scopes_{Scope()};  // The top level, followed by the open blocks.
  std::vector<DeclaredHost> hosts_;
  // True if a scope that can apply to a host without enclosing it has `use-host-decl-names on`.
  bool sends_labels_ = false;
};

}  // namespace transfer::dhcp
