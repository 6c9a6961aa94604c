#include "api/routes/bulk_move.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/text.hpp"
#include "base/try.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/addresses/moved_details.hpp"
#include "ipam/rules/addresses/twins.hpp"

namespace api {
namespace {

// All operations must fit into one log entry.
constexpr std::size_t moved_bytes_max = 8U << 20;

auto nothing_moved(Problem kind, std::string_view reason) {
  return std::unexpected(problem(kind, fmt::format("nothing was moved, because {}", reason)));
}

ipam::NetworkId read_network_of_move(Fields& fields, const char* name) {
  const auto text = fields.unchecked_text(name);
  const auto id = text ? ipam::parse_network_id(*text) : std::nullopt;
  if (text && !id)
    fields.complain(Problem::network_not_found,
                    "network not found: " + text->substr(0, quoted_bytes_max));
  return id.value_or(ipam::NetworkId());
}

class MoveBuilder {
 public:
  // `block` is the network that the request names as `from`, or nullptr.
  MoveBuilder(const HostMove& move, const ipam::StateMachine& state, const ipam::Network& target,
              const ipam::Network* block, bool is_computed)
      : move_(move), state_(state), target_(target), block_(block), is_computed_(is_computed) {}

  // The hosts are processed in address order, so they keep their order.
  Refusable<> add_all(const std::vector<ipam::Allocation>& hosts) {
    for (const ipam::Allocation& host : hosts) waiting_.insert(host.id);
    for (const ipam::Allocation& host : hosts) {
      if (!waiting_.contains(host.id)) continue;
      if (move_.ip && !moved.empty())
        return std::unexpected(problem(
            Problem::invalid_field,
            fmt::format("ip can be given only for one host, but {} match. Nothing was moved",
                        hosts.size())));
      TRY_VOID(move_.takes_twins ? add_whole_host(host) : add_host(host));
      if (bytes_ > moved_bytes_max)
        return std::unexpected(
            problem(Problem::too_much_to_move,
                    "the descriptions and other details of these hosts are too large for one "
                    "transaction. Nothing was moved. Move fewer hosts at a time"));
    }
    return {};
  }

  ipam::Transaction transaction;
  std::vector<ipam::Allocation> moved;

 private:
  const ipam::Network& home_of(const ipam::Allocation& host) const {
    return *state_.network(host.network_id);
  }

  // Returns the network in the destination that has the offset and the size of the host's own.
  Refusable<const ipam::Network*> counterpart_for(const ipam::Allocation& host) const {
    if (block_ == nullptr) return &target_;
    const ipam::Network& home = home_of(host);
    if (home.vrf != block_->vrf || !block_->prefix.contains(home.prefix))
      return nothing_moved(Problem::invalid_argument,
                           fmt::format("{} is not in {}", ipam::to_string(host.first),
                                       ipam::to_string(block_->prefix)));
    if (home.id == block_->id) return &target_;
    const ipam::Address& base = target_.prefix.base;
    const ipam::Prefix wanted{
        {base.family, base.value + (home.prefix.base.value - block_->prefix.base.value)},
        home.prefix.length};
    const bool fits = base.family == home.prefix.base.family && ipam::is_valid(wanted) &&
                      target_.prefix.contains(wanted);
    if (const ipam::Network* const found = fits ? state_.network(wanted, target_.vrf) : nullptr)
      return found;
    return nothing_moved(
        Problem::invalid_argument,
        fmt::format("{} has no subnet {}for the hosts of {}. {}", ipam::to_string(target_.prefix),
                    fits ? ipam::to_string(wanted) + " " : "", ipam::to_string(home.prefix),
                    fits ? "Add it, or move those hosts separately"
                         : "Choose a block that is as large as the old one"));
  }

  Refusable<> add_host(const ipam::Allocation& host) {
    TRY(const ipam::Network* const target, counterpart_for(host));
    const ipam::Network& home = home_of(host);
    ipam::Allocate command = ipam::allocation_for_move(host, home, *target);
    ipam::AllocateOptions options = command.options.value_or_default();
    options.ip = move_.ip;
    options.force = move_.force;
    if (move_.keeps_offset) {
      const ipam::U128 offset = host.first.value - home.prefix.base.value;
      const ipam::Address& base = target->prefix.base;
      if (offset > target->prefix.last().value - base.value)
        return nothing_moved(
            Problem::invalid_argument,
            fmt::format("{} is too small for {} to keep its offset. Move the hosts "
                        "to the next free addresses, or choose a larger network",
                        ipam::to_string(target->prefix), ipam::to_string(host.first)));
      options.ip = {base.family, base.value + offset};
      options.is_computed = is_computed_;
      options.overrides.reservation = is_computed_ && block_ != nullptr;
    }
    command.options.set(std::move(options));
    add_operations(host, {std::move(command), {}});
    return {};
  }

  // The half that fits the destination moves as usual. Its twins follow it, and theirs follow them.
  Refusable<> add_whole_host(const ipam::Allocation& host) {
    std::vector<ipam::Allocation> halves = twins_.whole_host(host).allocations;
    std::erase_if(halves, [this](const auto& one) { return !waiting_.contains(one.id); });
    const ipam::Address& base = target_.prefix.base;
    const auto lead = std::ranges::min_element(halves, {}, [&base](const ipam::Allocation& one) {
      return std::pair(one.first.family != base.family,
                       ipam::is_unique_local(one.first) != ipam::is_unique_local(base));
    });
    TRY_VOID(add_host(*lead));
    const auto& networks =
        twins_.networks_of(*state_.network(std::get<ipam::NetworkId>(last_command().network)));
    const std::size_t of_lead = transaction.operations.size() - 2;
    std::optional<std::size_t> of_twin;
    for (const ipam::Allocation& half : halves)
      if (half.first.family != lead->first.family &&
          !std::ranges::contains(networks, half.network_id, &ipam::Network::id))
        of_twin = add_twin(half, of_lead);
    for (const ipam::Allocation& half : halves) {
      if (of_twin && waiting_.contains(half.id) && half.first.family == lead->first.family)
        add_twin(half, *of_twin);
      waiting_.erase(half.id);
    }
    return {};
  }

  const ipam::Allocate& last_command() const {
    return std::get<ipam::Allocate>(transaction.operations.end()[-2].body);
  }

  // Returns the position of the operation that allocates the twin's new address.
  std::size_t add_twin(const ipam::Allocation& twin, std::size_t other_half) {
    ipam::Allocate command = ipam::allocation_for_move(twin, home_of(twin), target_);
    command.network = ipam::NetworkId();
    const ipam::Reference reference{ipam::OperationField::twin_of,
                                    static_cast<std::uint32_t>(other_half), ipam::ResultField::id};
    add_operations(twin, {std::move(command), {reference}});
    return transaction.operations.size() - 2;
  }

  void add_operations(const ipam::Allocation& host, ipam::Operation allocation) {
    bytes_ += ipam::text_bytes(host);
    transaction.operations.push_back(std::move(allocation));
    transaction.operations.push_back(
        {ipam::Release{.id = host.id, .is_move = true}, {}, host.revision});
    moved.push_back(host);
    waiting_.erase(host.id);
  }

  const HostMove& move_;
  const ipam::StateMachine& state_;
  const ipam::Network& target_;
  const ipam::Network* block_;
  bool is_computed_;
  ipam::TwinSearch twins_ = state_.twins();
  std::set<ipam::AllocationId> waiting_;
  std::size_t bytes_ = 0;
};

// Command version 13 cannot ask its decision for this check.
Refusable<> check_offsets_here(const ipam::StateMachine& state, ipam::Transaction& transaction,
                               const std::vector<ipam::Allocation>& hosts) {
  if (auto checked = state.check_computed_moves(transaction); !checked)
    return std::unexpected(refusal_of_move(std::move(checked).error(), [&](std::size_t host) {
      return ipam::to_string(hosts.at(host).first);
    }));
  for (ipam::Operation& operation : transaction.operations)
    if (auto* const command = std::get_if<ipam::Allocate>(&operation.body)) {
      ipam::AllocateOptions options = command->options.value_or_default();
      options.is_computed = false;
      command->options.set(std::move(options));
    }
  return {};
}

}  // namespace

std::optional<HostMove> HostMove::read(Fields& fields, bool is_move) {
  if (!is_move) {
    for (const char* const name : {"network_id", "keep_offset", "ip", "force", "from"})
      if (fields.has(name))
        fields.refuse(name, fmt::format("{} can be used only with allocation.move", name));
    return std::nullopt;
  }
  HostMove move{.keeps_offset = fields.boolean("keep_offset").value_or(false),
                .ip = read_address(fields, "ip"),
                .force = fields.boolean("force").value_or(false),
                .from = read_network_of_move(fields, "from"),
                .takes_twins = fields.boolean("whole_host").value_or(false)};
  if (!fields.has("network_id"))
    fields.refuse("network_id", "network_id is required: give the network that the hosts move to");
  move.destination = read_network_of_move(fields, "network_id");
  if (move.ip && move.keeps_offset)
    fields.complain(Problem::invalid_field, "give either ip or keep_offset, not both");
  if (move.force && !move.ip && !move.keeps_offset)
    fields.complain(Problem::invalid_field, "force requires ip or keep_offset");
  if (move.from && !move.keeps_offset)
    fields.complain(Problem::invalid_field, "from requires keep_offset");
  return move;
}

Refusable<ipam::Transaction> HostMove::transaction_for(const ipam::StateMachine& state,
                                                       const Caller& caller,
                                                       ipam::CommandVersion version,
                                                       std::vector<ipam::Allocation>& hosts) const {
  const ipam::Network* const target = caller.network(state, destination);
  if (target == nullptr) return std::unexpected(network_not_found(ipam::to_string(destination)));
  const ipam::Network* const block = from ? caller.network(state, from) : nullptr;
  if (from && block == nullptr) return std::unexpected(network_not_found(ipam::to_string(from)));
  std::ranges::sort(hosts, {}, [](const auto& host) { return std::pair(host.first, host.id); });
  const bool is_computed = keeps_offset && !force;
  MoveBuilder builder(*this, state, *target, block, is_computed);
  TRY_VOID(builder.add_all(hosts));
  hosts = std::move(builder.moved);
  if (is_computed && !ipam::rules_of(version).moves_check_offsets)
    TRY_VOID(check_offsets_here(state, builder.transaction, hosts));
  return std::move(builder.transaction);
}

http::Response refusal_of_move(ipam::Error error,
                               const std::function<std::string(std::size_t)>& title_of) {
  const std::size_t host = std::exchange(error.operation, std::nullopt).value_or(UINT32_MAX) / 2;
  const std::string title = title_of(host);
  if (title.empty()) return problem(error);
  return problem(error, fmt::format("nothing was moved, because {} cannot move: ", title));
}

}  // namespace api
