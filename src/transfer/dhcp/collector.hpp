// Collects what a DHCP configuration declares, in any order, and turns it into rows at the end of
// the file. All DHCP readers share these rules about routers, overlaps and duplicates. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "transfer/rows/fields.hpp"
#include "transfer/rows/values.hpp"

namespace transfer::dhcp {

struct Subnet {
  ipam::Prefix prefix;
  std::vector<Field> fields = {};
  bool is_implied = false;  // as in NetworkRow
};

struct Pool {
  Range range;
  std::vector<Field> fields = {};
  std::string reason = "DHCP";
  bool is_filler = false;  // It covers only the addresses that the other pools leave.
  bool is_leased = true;   // The server leases its addresses, so it gets the tag of a pool.
};

struct Host {
  enum class Kind : std::uint8_t {
    fixed,
    lease,       // It replaces an earlier lease of the same address.
    ended,       // a lease that only cancels an earlier one
    dns_record,  // It may name an address of somebody else, outside all subnets of the file.
  };
  Range range = {};
  Kind kind = Kind::fixed;
  std::string hostname = {};
  std::string label = {};    // the name of the declaration, if it is not the hostname
  std::string aliases = {};  // separated by spaces
  std::string macs = {};     // separated by spaces
  std::vector<Field> fields = {};
  std::optional<std::uint64_t> end_seconds = {};  // since 1970
  bool is_named_by_label = false;  // The file has no hostname, so the label is used instead.
};

// One value of the option "routers". The best router that lies in a subnet is its gateway, so
// scopes only rank the routers, and a reader need not work out which subnets inherit an option.
struct Router {
  enum class Scope : std::uint8_t { subnet, pool, group, global, client, default_value };
  std::string text;  // an address or a name
  Scope scope = Scope::global;
  std::optional<ipam::Prefix> subnet = {};  // the subnet whose declaration contains the option
};

// Addresses that a setting names without assigning them to a host.
struct Mention {
  Range range;
  std::string setting;
  bool is_delegated = false;  // prefixes for routers, which usually lie outside all subnets
};

class Collector {
 public:
  using Item = std::variant<Subnet, Pool, Host, Router, Mention>;

  explicit Collector(Findings& findings) : findings_(findings) {}

  // `line` is in the current source of the findings.
  void add(std::uint64_t line, Item item);
  // Adds a mention if the text is an address.
  void mention(std::uint64_t line, std::string_view text, std::string_view setting);
  // These two refuse invalid text. The ends of a range may be in either order.
  std::optional<ipam::Address> address(std::uint64_t line, std::string_view text);
  std::optional<Range> range(std::uint64_t line, std::string_view first, std::string_view last);

  bool has_content() const { return !subnets_.empty() || !hosts_.empty() || has_pools_; }
  // Adds the rows to the findings, in the order of the file.
  void finish();

 private:
  struct Entry {
    Item item;
    std::uint64_t line = 0;
    const std::string* source = nullptr;
  };
  struct SubnetState {
    Subnet* subnet = nullptr;
    std::optional<ipam::Address> gateway = {};
    Router::Scope gateway_scope = Router::Scope::default_value;
    std::string other_routers = {};  // those of its declaration that are not the gateway
  };

  bool merge_host(std::uint64_t line, Host& host);
  SubnetState* subnet_of(const ipam::Address& address);
  SubnetState* subnet_of(const Router& router, const ipam::Address& address);
  void choose_gateways();
  void note_if_outside(const ipam::Address& address);
  bool is_recorded(const ipam::Address& address);

  void write(std::uint64_t line, Subnet& subnet);
  void write(std::uint64_t line, const Pool& pool);
  void write(std::uint64_t line, Host& host);
  void write(std::uint64_t line, const Router& router);
  void write(std::uint64_t line, const Mention& mention);

  Findings& findings_;
  std::deque<Entry> entries_;  // A deque keeps the pointers to its elements valid.
  std::set<std::string> sources_;
  std::map<ipam::Prefix, SubnetState> subnets_;
  std::set<int, std::greater<>> subnet_lengths_;
  std::map<ipam::Address, Entry*> hosts_;
  std::map<ipam::Address, ipam::Address> reserved_;  // disjoint ranges, by their first address
  std::set<ipam::Prefix> outside_blocks_;  // each /24 with pools or hosts that have no subnet
  std::size_t bytes_ = 0;
  bool has_pools_ = false;
};

}  // namespace transfer::dhcp
