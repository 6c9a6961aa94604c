#include "ipam/release_warnings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <map>
#include <optional>
#include <variant>

#include "base/switch_word.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/plan_limits.hpp"

namespace ipam {
namespace {

constexpr std::size_t unsynchronized_hosts_named_max = 10;

// Returns nullopt if the inherited value applies, as it does in the DHCP export.
std::optional<bool> is_dhcp_sync_off(const Metadata& metadata) {
  const std::string* const value = find_value(metadata, "dhcp.sync");
  if (value == nullptr) return std::nullopt;
  return base::switch_setting(*value).transform(std::logical_not());
}

// Collects the hosts with dhcp.sync=off that a command ends. A move releases its old allocation.
class UnsynchronizedHosts {
 public:
  explicit UnsynchronizedHosts(const StateMachine& state) : state_(state) {}

  const std::map<AllocationId, Address>& found() const { return found_; }

  void operator()(const Release& release) {
    if (const auto host = state_.allocation(release.id)) examine(*host);
  }
  void operator()(const ReleaseNetwork& release) {
    if (state_.network(release.id) == nullptr) return;
    std::size_t count = 0;
    state_.visit_allocations_in(release.id, U128{0}, [&](const Allocation& host) {
      examine(host);
      return ++count < releases_max && examined_ < moves_max;
    });
  }
  void operator()(const Transaction& transaction) {
    for (const Operation& operation : transaction.operations)
      if (operation.references.empty()) std::visit(*this, operation.body);
  }
  void operator()(const Undo& undo) {
    for (const Reversal& reversal : undo.reversals)
      if (reversal.id.kind == ObjectKind::allocation && !reversal.earlier)
        if (const auto host = state_.allocation(AllocationId(reversal.id.number))) examine(*host);
  }
  template <class Other>
  void operator()(const Other&) {}

 private:
  void examine(const Allocation& host) {
    ++examined_;
    if (is_unsynchronized(state_, host)) found_.emplace(host.id, host.first);
  }

  const StateMachine& state_;
  std::map<AllocationId, Address> found_;
  std::size_t examined_ = 0;  // A command that ends more than moves_max hosts is refused.
};

}  // namespace

// A network's setting leaves out only hosts with a MAC address. A host's own setting always counts,
// because a DHCP server can also know the host by another identifier.
bool is_unsynchronized(const StateMachine& state, const Allocation& host) {
  if (const std::optional<bool> own = is_dhcp_sync_off(metadata_of(host))) return *own;
  if (!mac_of(host)) return false;
  const Network& home = *state.network(host.network_id);
  bool is_off = false;
  state.for_each_network_containing(home.vrf, home.prefix, [&is_off](const Network& network) {
    is_off = is_dhcp_sync_off(metadata_of(network)).value_or(is_off);
  });
  return is_off;
}

std::vector<std::string> release_warnings(const StateMachine& state, const CommandBody& body) {
  UnsynchronizedHosts hosts(state);
  std::visit(hosts, body);
  if (hosts.found().empty()) return {};
  std::vector<std::string> named;
  for (const auto& [id, address] : hosts.found())
    if (named.size() < unsynchronized_hosts_named_max) named.push_back(to_string(address));
  const std::size_t others = hosts.found().size() - named.size();
  return {fmt::format(
      "The DHCP server's own file may still declare {}{} (dhcp.sync=off). Update that file, or "
      "the server may keep giving a released address to its former host.",
      fmt::join(named, ", "), others > 0 ? fmt::format(" and {} more", others) : "")};
}

}  // namespace ipam
