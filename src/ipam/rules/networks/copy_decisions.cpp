#include "ipam/rules/networks/copy_decisions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "ipam/rules/addresses/reuse.hpp"
#include "ipam/rules/catalog/inherited_labels.hpp"
#include "ipam/rules/fields/written_values.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/networks/copied_values.hpp"
#include "ipam/rules/networks/model_layout.hpp"

namespace ipam {
namespace {

Checked check_model_family(const Network& model, const Prefix& place) {
  if (model.prefix.base.family == place.base.family) return {};
  return std::unexpected(Error{
      ErrorCode::invalid_argument,
      fmt::format("nothing was created, because the model {} is not in the address family "
                  "of {}: choose an IPv{} network as the model",
                  to_string(model.prefix), to_string(place), static_cast<int>(place.base.family))});
}

// Quarantines may stay in the block, so a copy can be made again right after its undo.
Checked check_block_is_unused(const VrfState& vrf, const AddressPlan& plan, const Prefix& block) {
  const auto refusal = [&block](ErrorCode code, const std::string& obstacle) {
    return Error{code, fmt::format("nothing was created, because a copy needs an empty block, but "
                                   "{} has {}: choose another block, or add it without a model",
                                   to_string(block), obstacle)};
  };
  const Network* inner = nullptr;
  vrf.tree.visit_within(block, [&inner](const NetworkState& state) {
    inner = &state.network;
    return false;
  });
  if (inner != nullptr && inner->prefix == block) return std::unexpected(network_exists(*inner));
  if (inner != nullptr)
    return std::unexpected(
        refusal(ErrorCode::network_in_the_way, "the subnet " + to_string(inner->prefix)));
  const NetworkState* const parent = plan.parent_of(vrf.vrf.id, block);
  if (parent == nullptr) return {};
  const U128 last = block.last().value;
  if (const PackedAllocation host = parent->first_allocation_in(block.base.value, last))
    return std::unexpected(
        refusal(ErrorCode::child_holds_allocations, "the host " + held_range(host)));
  if (const Reservation* const range = parent->first_reservation_in(block.base.value, last))
    return std::unexpected(refusal(ErrorCode::address_reserved,
                                   "the reservation " + held_range(range->first, range->last)));
  return {};
}

// No field of the request reaches the parts inside a copy, so the error must not name one.
Error blamed_on_model(Error error, const std::string& part) {
  error.detail += fmt::format(" (in the copy of {})", part);
  if (error.code != ErrorCode::invalid_field) return error;
  return {ErrorCode::invalid_argument, error.detail + ": correct that part of the model"};
}

// Returns the command that repeats a network's own settings with other metadata.
CreateNetwork with_settings_of(const Network& network, VrfId vrf, const Metadata& metadata) {
  NetworkExtras extras = network.extras.value_or_default();
  extras.metadata = metadata;
  extras.is_only_prefix = false;
  return {network.prefix,   network.description, network.tags, network.quarantine_seconds, vrf,
          std::move(extras)};
}

// Completes the request for the outermost network with the settings that it does not state.
CreateNetwork with_omitted_settings(CreateNetwork request, const NetworkModel& like,
                                    const Network& part) {
  const NetworkExtras model = part.extras.value_or_default();
  NetworkExtras extras = request.extras.value_or_default();
  if (!like.has_own_tags) request.tags = part.tags;
  if (!like.has_own_quarantine) request.quarantine_seconds = part.quarantine_seconds;
  if (!like.has_own_gateway) extras.gateway = model.gateway;
  if (!like.has_own_strategy) extras.strategy = model.strategy;
  if (!like.has_own_threshold) extras.threshold_percent = model.threshold_percent;
  if (!like.has_own_pool) extras.is_pool = model.is_pool;
  if (like.keeps_vlans && extras.comments.empty()) extras.comments = model.comments;
  if (!like.has_own_status && model.status == NetworkStatus::container)
    extras.status = model.status;
  request.extras.set(std::move(extras));
  return request;
}

// Makes the copies of one command. The caller undoes everything if one of them fails.
class ModelCopier {
 public:
  ModelCopier(Decision& decision, const NetworkModel& like, const Network& model)
      : decision_(decision), like_(like), layout_(read_layout(decision, model, like.keeps_vlans)) {
    // A gateway that the request replaces need not fit.
    if (NetworkExtras extras = model.extras.value_or_default(); like.has_own_gateway) {
      extras.gateway.reset();
      layout_.parts.front().network.extras.set(std::move(extras));
    }
  }
  ModelCopier(const ModelCopier&) = delete;
  ModelCopier& operator=(const ModelCopier&) = delete;
  ModelCopier(ModelCopier&&) = delete;
  ModelCopier& operator=(ModelCopier&&) = delete;
  ~ModelCopier() = default;

  // Each request is for one outermost network, and names no model.
  Outcome copy_all(const std::vector<CreateNetwork>& requests, VrfId vrf) {
    const std::size_t count = layout_.object_count * requests.size();
    if (decision_.copied_objects + count > operations_max)
      return Error{ErrorCode::too_much_to_move,
                   fmt::format("nothing was created, because one write copies at most {} networks "
                               "and reservations: make fewer copies at a time, or copy the subnets "
                               "of {} separately",
                               operations_max, to_string(layout_.model().prefix))};
    std::vector<NetworkView> copies;
    for (const CreateNetwork& request : requests) {
      if (auto checked = copy_one(request, vrf); !checked) return checked.error();
      copies.push_back(view_of_copy(vrf, request.prefix));
    }
    decision_.copied_objects += count;
    warn_of_skipped_subnets();
    values_.warn();
    return copies;
  }

 private:
  Checked copy_one(const CreateNetwork& request, VrfId vrf) {
    const bool is_pool =
        like_.has_own_pool ? request.extras && request.extras->is_pool : layout_.model().is_pool();
    const auto parts = parts_in(layout_, request.prefix, is_pool, decision_.rules);
    if (!parts) return std::unexpected(parts.error());
    values_.begin_copy();
    Metadata labels;
    for (std::size_t i = 0; i < parts->size(); ++i) {
      const ModelPart& part = (*parts)[i];
      const Prefix& original = layout_.parts[i].network.prefix;
      const auto made = create_network(i == 0 ? with_omitted_settings(request, like_, part.network)
                                              : with_settings_of(part.network, vrf, labels),
                                       part, vrf);
      if (!made)
        return i == 0 ? std::unexpected(made.error())
                      : std::unexpected(blamed_on_model(made.error(), to_string(original)));
      if (i == 0 && !like_.keeps_vlans) inherit_site_and_tenant(metadata_of(**made), labels);
      const NetworkId id = (*made)->id;
      const bool is_resized = part.network.prefix.length != original.length;
      for (const Reservation& one : part.reservations)
        if (auto checked =
                decide_part(CreateReservation{.network_id = id,
                                              .first = one.first,
                                              .last = one.last,
                                              .reason = one.reason,
                                              .tags = one.tags,
                                              .metadata = values_.of_reservation(one, is_resized),
                                              .has_exact_tags = true});
            !checked)
          return std::unexpected(
              blamed_on_model(checked.error(), "a reservation of " + to_string(original)));
      // Only now can it tell whether a gateway still needs a reservation of its own.
      decision_.finish_operation();
    }
    return {};
  }

  std::expected<const Network*, Error> create_network(CreateNetwork command, const ModelPart& part,
                                                      VrfId vrf) {
    const Prefix prefix = command.prefix;
    NetworkExtras extras = command.extras.value_or_default();
    const bool is_outermost = part.network.id == layout_.model().id;
    const bool has_own_vlan = is_outermost && like_.has_own_vlan;
    if (like_.keeps_vlans) {
      values_.add_all(part.network, has_own_vlan, extras.metadata);
    } else {
      values_.add_to_network(part, vrf, prefix, extras.metadata);
      if (!has_own_vlan && find_value(extras.metadata, vlan_key) == nullptr)
        values_.add_vlan(part.network, extras.metadata);
    }
    command.extras.set(std::move(extras));
    command.states_quarantine = true;
    // The parts nest as they do in the model, so they are neither refused nor warned of.
    if (!is_outermost) command.nesting = Nesting::recorded;
    std::vector<Warning>& warnings = decision_.notes.warnings;
    const auto earlier_warnings = std::ssize(warnings);
    TRY_VOID(decide_part(std::move(command)));
    if (!is_outermost)
      warnings.erase(std::ranges::remove(warnings.begin() + earlier_warnings, warnings.end(),
                                         nested_network_reason, &Warning::reason)
                         .begin(),
                     warnings.end());
    return &decision_.plan.network(vrf, prefix)->network;
  }

  Checked decide_part(const CommandBody& body) {
    TRY_VOID(decision_.check_cost());
    TRY_VOID(check_limits(body, decision_.version));
    Outcome outcome = decide_with_fields(decision_, body);
    if (auto* const error = std::get_if<Error>(&outcome)) return std::unexpected(std::move(*error));
    return {};
  }

  NetworkView view_of_copy(VrfId vrf, const Prefix& block) const {
    const AddressPlan& plan = decision_.plan;
    const Network& outermost = plan.network(vrf, block)->network;
    CopiedContents contents;
    plan.vrf(vrf)->tree.for_each_within(block, [&](const NetworkState& state) {
      if (state.network.id != outermost.id)
        contents.networks.push_back({state.network, plan.context(state.network)});
      if (state.withheld)
        for (const auto& entry : state.withheld->reservations)
          contents.reservations.push_back(*entry.second);
    });
    std::ranges::sort(contents.reservations, {}, &Reservation::first);
    return {outermost, plan.context(outermost), 0, false, std::move(contents)};
  }

  void warn_of_skipped_subnets() {
    if (layout_.skipped.empty()) return;
    std::vector<std::string> names;
    names.reserve(layout_.skipped.size());
    for (const Prefix& prefix : layout_.skipped) names.push_back(to_string(prefix));
    const bool is_one = names.size() == 1;
    decision_.warn(fmt::format(
        "{} {} not copied, because {} deprecated or of another site or tenant than the model: {}. "
        "If you need {}, use {} as a model of its own.",
        names.size(), is_one ? "subnet was" : "subnets were", is_one ? "it is" : "they are",
        shortened_list(names), is_one ? "it" : "them", is_one ? "it" : "each"));
  }

  Decision& decision_;
  const NetworkModel& like_;
  ModelLayout layout_;
  CopiedValues values_{decision_, layout_, like_.keeps_vlans};
};

Outcome add_like(Decision& decision, CreateNetwork request) {
  const NetworkModel like = *std::exchange(request.like, {});
  const VrfState* const vrf = decision.plan.vrf(request.vrf);
  if (vrf == nullptr) return vrf_not_found(request.vrf);
  const auto model = find_model(decision, like, vrf->vrf.id);
  if (!model) return model.error();
  if (auto checked = check_model_family(**model, request.prefix); !checked) return checked.error();
  if (auto checked = check_block_is_unused(*vrf, decision.plan, request.prefix); !checked)
    return checked.error();
  Outcome outcome = ModelCopier(decision, like, **model).copy_all({request}, vrf->vrf.id);
  if (auto* const copies = std::get_if<std::vector<NetworkView>>(&outcome))
    return std::move(copies->front());
  return outcome;
}

// Returns 0 if the command leaves the VRF of its parent open.
VrfId vrf_of_subnets(const AddressPlan& plan, const CarveNetworks& command) {
  if (const NetworkState* const parent = plan.network(command.parent)) return parent->network.vrf;
  if (!command.where) return {};
  const VrfState* const vrf = command.where->vrf ? plan.vrf(*command.where->vrf) : nullptr;
  return vrf != nullptr ? vrf->vrf.id : VrfId();
}

Outcome carve_like(Decision& decision, CarveNetworks request) {
  const NetworkModel like = *std::exchange(request.like, {});
  const auto found = find_model(decision, like, vrf_of_subnets(decision.plan, request));
  if (!found) return found.error();
  const Network& model = **found;
  if (request.prefix_length == 0)
    request.prefix_length = static_cast<std::uint8_t>(model.prefix.length);
  if (request.where) {
    NetworkSelector selector = *request.where;
    if (!selector.within) selector.within = Prefix{{model.prefix.base.family}};
    if (auto checked = check_model_family(model, *selector.within); !checked)
      return checked.error();
    request.where.set(std::move(selector));
  } else if (const NetworkState* const parent = decision.plan.network(request.parent)) {
    if (auto checked = check_model_family(model, parent->network.prefix); !checked)
      return checked.error();
    if (request.prefix_length <= parent->network.prefix.length)
      return Error{
          ErrorCode::invalid_argument,
          fmt::format("nothing was created, because a /{} cannot be a subnet of {}: choose "
                      "a larger parent",
                      request.prefix_length, to_string(parent->network.prefix))};
  }
  if (request.reuses)
    if (auto reused = reuse_subnets(decision, request)) return *std::move(reused);
  const auto chosen = choose_blocks(decision, request);
  if (!chosen) return chosen.error();
  const VrfId vrf = chosen->parent->vrf;
  NetworkExtras extras;
  extras.metadata = request.metadata;
  inherit_site_and_tenant(metadata_of(*chosen->parent), extras.metadata);
  std::vector<CreateNetwork> requests;
  for (const Prefix& block : chosen->blocks) {
    if (request.gateway) extras.gateway = gateway_at(*request.gateway, block);
    requests.push_back({block, request.description, request.tags, 0, vrf, extras, request.vlan});
    requests.back().nesting = request.nesting;
  }
  return ModelCopier(decision, like, model).copy_all(requests, vrf);
}

}  // namespace

Outcome decide_copy(Decision& decision, const CommandBody& body) {
  if (auto checked = decision.check_access(body); !checked) return checked.error();
  Attempt attempt(decision);
  const auto* const add = std::get_if<CreateNetwork>(&body);
  Outcome outcome = add != nullptr ? add_like(decision, *add)
                                   : carve_like(decision, std::get<CarveNetworks>(body));
  if (std::holds_alternative<Error>(outcome))
    attempt.undo();
  else
    attempt.keep();
  // The copied subnets may have room that an earlier search of the transaction did not find.
  if (decision.earlier_choices != nullptr) decision.earlier_choices->clear();
  return outcome;
}

}  // namespace ipam
