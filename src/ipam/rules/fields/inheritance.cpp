#include "ipam/rules/fields/inheritance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/shell_quoting.hpp"
#include "ipam/model/catalog/field_values.hpp"

namespace ipam {
namespace {

// Compares edited networks with their subnets. One object serves one command.
class SubnetComparison {
 public:
  explicit SubnetComparison(Decision& decision) : decision_(decision) {}

  void review(const CommandBody& body) {
    const auto* const edit = std::get_if<UpdateNetwork>(&body);
    if (edit == nullptr || !edit->metadata) return;
    const NetworkState* const state = decision_.plan.network(edit->id);
    if (state == nullptr || state->children_count == 0) return;
    for (const auto* const field : decision_.plan.catalog().custom_fields(ObjectKind::network))
      if (field->is_inherited &&
          (edit->metadata->clears || edit->metadata->entries.contains(field->key)))
        compare(*field, state->network);
  }

 private:
  // These keep a command's comparisons fast and its response headers short.
  static constexpr std::size_t compared_subnets_max = 100'000;
  static constexpr std::size_t named_subnets_max = 5;

  // --metadata splits its value like a row of CSV. A response header cannot hold a line break.
  static std::string metadata_argument(std::string_view pair) {
    if (pair.find_first_of("\r\n\t") != pair.npos) return "KEY=VALUE";
    if (!pair.contains(',')) return base::shell_word(pair);
    std::string cell = "\"";
    for (const char c : pair) cell.append(c == '"' ? 2 : 1, c);
    return base::shell_word(cell + '"');
  }

  void compare(const CustomField& field, const Network& parent) {
    if (visits_ >= compared_subnets_max || warnings_ >= named_subnets_max) return;
    const VrfState& vrf = *decision_.plan.vrf(parent.vrf);
    const std::string_view value = value_of_field(field, parent);
    std::size_t count = 0;
    std::string names;
    vrf.tree.visit_within(parent.prefix, [&](const NetworkState& subnet) {
      const std::string_view own = value_of_field(field, subnet.network);
      if (own != value && ++count <= named_subnets_max)
        names += fmt::format("{}{} ({:.40})", count > 1 ? ", " : "",
                             to_string(subnet.network.prefix), own.empty() ? "no value" : own);
      return ++visits_ < compared_subnets_max;
    });
    if (count == 0) return;
    ++warnings_;
    const std::string pair = value.empty() ? field.key : fmt::format("{}={}", field.key, value);
    decision_.warn(fmt::format(
        "Existing subnets keep their own {0}, so {1}{2} {3} from {4}: {5}{6}. To change all "
        "subnets, run `ipam network edit --where within={4} --where vrf={7} --metadata {8}`.",
        field.key, visits_ < compared_subnets_max ? "" : "at least ", count,
        count == 1 ? "subnet differs" : "subnets differ", to_string(parent.prefix), names,
        count > named_subnets_max ? " and others" : "", base::shell_word(vrf.vrf.name),
        metadata_argument(pair)));
  }

  Decision& decision_;
  std::size_t visits_ = 0;
  std::size_t warnings_ = 0;
};

// Finds the outer network of the objects that a command has created, if there are any.
struct OuterNetworkOfOutcome {
  const AddressPlan& plan;

  template <class Object>
  const NetworkState* operator()([[maybe_unused]] const Object& object) const {
    if constexpr (base::OneOf<Object, Allocation, Reservation>)
      return plan.network(object.network_id);
    else if constexpr (base::OneOf<Object, NetworkView>)
      return object.is_reused ? nullptr : plan.parent_of(object.vrf, object.prefix);
    else
      return nullptr;
  }
  template <class Object>
  const NetworkState* operator()(const std::vector<Object>& list) const {
    return list.empty() ? nullptr : (*this)(list.front());
  }
};

const NetworkState* outer_network_for(Decision& decision, const CommandBody& body) {
  const AddressPlan& plan = decision.plan;
  if (const auto* const create = std::get_if<CreateNetwork>(&body)) {
    const VrfState* const vrf = plan.vrf(create->vrf);
    return vrf != nullptr ? plan.parent_of(vrf->vrf.id, create->prefix) : nullptr;
  }
  if (const auto* const carve = std::get_if<CarveNetworks>(&body); carve && !carve->where)
    return plan.network(carve->parent);
  if (const auto* const host = std::get_if<Allocate>(&body); host && !host->where)
    if (const auto* const id = std::get_if<NetworkId>(&host->network); id && *id)
      return plan.network(*id);
  // Only the decision knows which network it chooses.
  Attempt trial(decision);
  const Outcome outcome = decision.decide_any(body);
  const NetworkState* const chosen = std::visit(OuterNetworkOfOutcome{plan}, outcome);
  const NetworkId id = chosen != nullptr ? chosen->network.id : NetworkId();
  trial.undo();
  return plan.network(id);
}

// Returns the value in its standard spelling, or unchanged if it is invalid.
std::string value_passed_on(const CustomField& field, const NetworkState* outer) {
  if (outer == nullptr) return "";
  const std::string_view value = value_of_field(field, outer->network);
  return normalized_value(field, value).value_or(std::string(value));
}

}  // namespace

Metadata inheritable_entries(const Network& network) {
  Metadata entries;
  for (const auto& [key, value] : metadata_of(network))
    if (!value.empty() && (key == "dns.domain" || key == "dns.sync" || key == "dns.shared" ||
                           key.starts_with("dhcp.")))
      entries.emplace(key, value);
  return entries;
}

Metadata effective_entries(AddressPlan& plan, const Network& network) {
  Metadata entries;
  plan.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& around) {
    plan.note_steps(1);
    for (const auto& [key, value] : inheritable_entries(around.network)) entries[key] = value;
  });
  return entries;
}

Metadata inherited_values(AddressPlan& plan, VrfId vrf, const Prefix& prefix) {
  const NetworkState* const parent = plan.parent_of(vrf, prefix);
  if (parent == nullptr) return {};
  Metadata values = effective_entries(plan, parent->network);
  for (const CustomField* const field : plan.catalog().custom_fields(ObjectKind::network))
    if (std::string value = value_passed_on(*field, parent); field->is_inherited && !value.empty())
      values[field->key] = std::move(value);
  return values;
}

void inherit_values(Decision& decision, const CommandBody& body, ObjectKind kind,
                    const Metadata& given, std::size_t entries_max, MetadataPatch& corrections) {
  if (kind == ObjectKind::vlan) return;
  std::vector<const CustomField*> omitted;
  for (const CustomField* const field : decision.plan.catalog().custom_fields(kind)) {
    if (!field->is_inherited) continue;
    if (const std::string* const own = find_value(given, field->key)) {
      if (own->empty()) corrections.entries[field->key] = std::nullopt;
    } else if (kind == ObjectKind::network || !field->default_value.empty()) {
      omitted.push_back(field);
    }
  }
  if (omitted.empty()) return;
  const NetworkState* const outer = outer_network_for(decision, body);
  for (const CustomField* const field : omitted) {
    std::string value = value_passed_on(*field, outer);
    if (value.empty()) continue;
    corrections.entries.erase(field->key);
    if (kind != ObjectKind::network) continue;
    if (patched(given, corrections).size() < entries_max)
      corrections.entries[field->key] = std::move(value);
    else
      decision.warn(
          fmt::format("The subnet has too many metadata keys to inherit {}.", field->key));
  }
}

bool has_value_of_parent(const AddressPlan& plan, const CustomField& field, const Network& subnet) {
  const std::string_view value = value_of_field(field, subnet);
  return field.is_inherited && !value.empty() &&
         value == value_passed_on(field, plan.parent_of(subnet.vrf, subnet.prefix));
}

void warn_of_contradicting_defaults(Decision& decision, ObjectKind kind, const Metadata& given,
                                    const Outcome& created) {
  const NetworkState* const outer = std::visit(OuterNetworkOfOutcome{decision.plan}, created);
  if (outer == nullptr) return;
  for (const CustomField* const field : decision.plan.catalog().custom_fields(kind)) {
    if (field->is_inherited || field->default_value.empty() || given.contains(field->key)) continue;
    const std::string value = value_passed_on(*field, outer);
    if (value.empty() || value == field->default_value) continue;
    std::string text = fmt::format(
        "The new {0} gets the default {1}={2}, although {3} has {1}={4}. Give a value, or make the "
        "field inherited.",
        to_string(kind), field->key, field->default_value, to_string(outer->network.prefix), value);
    // The operations of a transaction often share a network.
    if (!std::ranges::contains(decision.notes.warnings, text, &Warning::text))
      decision.warn(std::move(text));
  }
}

void warn_of_differing_subnets(Decision& decision, const CommandBody& body) {
  if (decision.plan.catalog().custom_fields().empty()) return;
  SubnetComparison comparison(decision);
  comparison.review(body);
  if (const auto* const transaction = std::get_if<Transaction>(&body))
    for (const Operation& operation : transaction->operations) comparison.review(operation.body);
}

}  // namespace ipam
