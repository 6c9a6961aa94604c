#include "ipam/twin_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/ascii.hpp"
#include "base/shell_quoting.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/plan_limits.hpp"
#include "ipam/rules/addresses/placement.hpp"
#include "ipam/rules/addresses/twins.hpp"
#include "ipam/state_machine.hpp"

namespace ipam {
namespace {

constexpr std::string_view half_of_host_reason = "HALF_OF_HOST";
constexpr std::size_t half_warnings_max = 3;  // This keeps the headers short.

class TwinNotes {
 public:
  explicit TwinNotes(const StateMachine& state) : state_(state) {}

  std::vector<TwinPair> take() { return std::move(pairs_); }

  void operator()(const Release& command) { note(command.id); }
  void operator()(const UpdateAllocation& command) { note(command.id); }
  void operator()(const RenewLease& command) { note(command.id); }
  // A request that reuses a host can extend its lease.
  void operator()(const Allocate& command) {
    if (!command.options || !command.options->reuses || command.options->twin_of) return;
    const auto* const id = std::get_if<NetworkId>(&command.network);
    const Vrf* const vrf = state_.vrf(command.vrf);
    const Network* network = id != nullptr ? state_.network(*id) : nullptr;
    if (id == nullptr && vrf != nullptr)
      network = state_.network(std::get<Prefix>(command.network), vrf->id);
    if (network == nullptr) return;
    Allocation wanted;
    wanted.network_id = network->id;
    wanted.hostname = command.hostname;
    for (const Allocation& other : search_.namesakes_of(wanted)) note(other.id);
  }
  void operator()(const ReleaseNetwork& command) {
    const Network* const network = state_.network(command.id);
    if (network == nullptr || search_.networks_of(*network).empty()) return;
    std::size_t count = 0;
    state_.visit_allocations_in(command.id, U128{0}, [&](const Allocation& host) {
      note(host.id);
      return ++count < releases_max;
    });
  }
  void operator()(const Transaction& transaction) {
    for (const Operation& operation : transaction.operations)
      if (operation.references.empty()) std::visit(*this, operation.body);
  }
  void operator()(const auto& /*other*/) {}

 private:
  void note(AllocationId id) {
    if (search_.steps() > twin_steps_max || !search_.may_have_twins(id)) return;
    const std::optional<Allocation> host = state_.allocation(id);
    if (!host) return;
    for (Allocation& twin : search_.twins_of(*host))
      if (noted_.emplace(std::min(id, twin.id), std::max(id, twin.id)).second)
        pairs_.push_back({*host, std::move(twin)});
  }

  const StateMachine& state_;
  TwinSearch search_ = state_.twins();
  std::set<std::pair<AllocationId, AllocationId>> noted_;
  std::vector<TwinPair> pairs_;
};

// One half of a host before and after the write. It has no `now` if it has ended.
struct HostHalf {
  const Allocation* before = nullptr;
  std::optional<Allocation> now;

  bool is_changed() const { return !now || now->revision != before->revision; }
};

std::string owner_of_half(const Allocation& host) { return host.extras ? host.extras->owner : ""; }

std::string tenant_of_half(const Allocation& host) {
  const std::string* const tenant = find_value(metadata_of(host), tenant_key);
  return tenant != nullptr ? *tenant : "";
}

std::string word_option(std::string_view name, const std::string& value) {
  return fmt::format(" --{}{}{}", name, value.starts_with('-') ? "=" : " ",
                     base::shell_word(value));
}

class HalfReview {
 public:
  explicit HalfReview(const StateMachine& state) : state_(state) {}

  // Returns an empty string if the host is still whole.
  std::string warning_about(const TwinPair& pair) {
    HostHalf changed{&pair.named, state_.allocation_of_host(pair.named.host().first)};
    HostHalf left{&pair.twin, state_.allocation_of_host(pair.twin.host().first)};
    if (!left.now || !changed.is_changed()) std::swap(changed, left);
    if (!left.now || !changed.is_changed()) return "";
    const std::string command = changed.now
                                    ? completing_command(changed, *changed.now, left, *left.now)
                                    : releasing_command(pair, *left.now);
    if (command.empty()) return "";
    return fmt::format("{} also has the address {}, which this write {}. To {} it too, run `{}`.",
                       changed.before->hostname, to_string(left.now->first),
                       changed.now ? "does not change in the same way" : "leaves allocated",
                       changed.now ? "change" : "release", command);
  }

 private:
  // Returns the arguments that name an allocation. Its ID needs neither a VRF nor a network.
  std::string arguments_for(const Allocation& host) const {
    const VrfId vrf = state_.network(host.network_id)->vrf;
    const bool is_plain = vrf == vrf_default && state_.allocations_holding(host.first).size() == 1;
    return is_plain ? to_string(host.first) : to_string(host.id);
  }

  // A client can replace one half by a release and an allocation.
  std::string releasing_command(const TwinPair& pair, const Allocation& left) {
    const Revision earlier = std::max(pair.named.revision, pair.twin.revision);
    for (const Allocation& twin : search_.twins_of(left))
      if (twin.revision > earlier && twin.allocated_at == state_.counters().now) return "";
    return "ipam release " + arguments_for(left);
  }

  std::string completing_command(const HostHalf& changed, const Allocation& wanted,
                                 const HostHalf& left, const Allocation& other) {
    const auto& networks = search_.networks_of(*state_.network(wanted.network_id));
    if (!std::ranges::contains(networks, other.network_id, &Network::id)) {
      if (wanted.id == changed.before->id) return "";
      return fmt::format(
          "ipam move {} --to {}", arguments_for(other),
          networks.size() == 1 ? destination_of(*networks.front(), other, wanted) : "NETWORK");
    }
    std::string options;
    if (!base::equal_ignoring_case(wanted.hostname, other.hostname))
      options += word_option("hostname", wanted.hostname);
    const bool are_apart = !are_twins(wanted, other);
    if (are_apart && planned_mac_of(wanted) != planned_mac_of(other))
      options += word_option("mac", mac_of(wanted).value_or(""));
    if (owner_of_half(wanted) != owner_of_half(other) &&
        (are_apart || owner_of_half(wanted) != owner_of_half(*changed.before)))
      options += word_option("owner", owner_of_half(wanted));
    if (are_apart && tenant_of_half(wanted) != tenant_of_half(other))
      options += word_option("metadata", "tenant=" + tenant_of_half(wanted));
    if (wanted.expires_at != other.expires_at && (wanted.expires_at != changed.before->expires_at ||
                                                  other.expires_at != left.before->expires_at))
      options += wanted.expires_at
                     ? fmt::format(
                           " --ttl {} --whole-host",
                           std::max<TimeMs>(1, (*wanted.expires_at - state_.counters().now) / 1000))
                     : " --permanent";
    return options.empty() ? "" : "ipam allocation edit " + arguments_for(other) + options;
  }

  std::string destination_of(const Network& network, const Allocation& host,
                             const Allocation& moved) const {
    if (network.vrf != state_.network(host.network_id)->vrf) return to_string(network.id);
    if (moved.first.family == Family::ipv4 && strategy_of(network, {}) == Strategy::first)
      if (const Address mirror = mirror_of(
              moved.first, state_.network(moved.network_id)->prefix.length, network.prefix);
          network.prefix.contains(mirror) && network.gateway() != mirror &&
          !state_.allocation_of(mirror, network.vrf))
        return to_string(mirror);
    return to_string(network.prefix);
  }

  const StateMachine& state_;
  TwinSearch search_ = state_.twins();
};

}  // namespace

std::vector<TwinPair> note_twins(const StateMachine& state, const CommandBody& body) {
  if (const auto* const allocate = std::get_if<Allocate>(&body);
      allocate != nullptr && !allocate->options)
    return {};
  TwinNotes notes(state);
  std::visit(notes, body);
  return notes.take();
}

void add_twin_warnings(const std::vector<TwinPair>& pairs, const StateMachine& state,
                       std::vector<Warning>& warnings) {
  if (pairs.empty()) return;
  HalfReview review(state);
  std::size_t count = 0;
  for (const TwinPair& pair : pairs)
    if (std::string text = review.warning_about(pair);
        !text.empty() && ++count <= half_warnings_max)
      warnings.emplace_back(std::move(text), half_of_host_reason);
  if (count > half_warnings_max)
    warnings.emplace_back(fmt::format("The same holds for {} more {} of dual-stack hosts. The "
                                      "option --whole-host changes both halves.",
                                      count - half_warnings_max,
                                      count - half_warnings_max == 1 ? "address" : "addresses"),
                          half_of_host_reason);
}

}  // namespace ipam
