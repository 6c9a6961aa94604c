#include "ipam/rules/fields/written_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "ipam/model/catalog/field_values.hpp"
#include "ipam/rules/fields/inheritance.hpp"
#include "ipam/rules/imports/cells.hpp"
#include "ipam/rules/imports/derived_fields.hpp"
#include "ipam/rules/networks/copy_decisions.hpp"

namespace ipam {
namespace {

// A subnet can get its parent's site and tenant, and the three keys that link it to a VLAN.
constexpr std::size_t derived_entries_max = 5;
constexpr std::size_t row_value_warnings_max = 2 * operations_max;

template <class Object>
concept HasCustomFields = base::OneOf<Object, Network, Allocation, Reservation, Vlan>;

// ---- before the decision ----

// The metadata that a command writes. The id has the number 0 if the object is new.
struct GivenValues {
  ObjectId id;
  const Metadata* entries = nullptr;
  const MetadataPatch* patch = nullptr;
  std::size_t entries_max = metadata_entries_max;

  const std::string* find(const std::string& key) const {
    if (entries != nullptr)
      if (const auto it = entries->find(key); it != entries->end()) return &it->second;
    if (patch != nullptr)
      if (const auto it = patch->entries.find(key); it != patch->entries.end() && it->second)
        return &*it->second;
    return nullptr;
  }
};

template <class Body>
concept EditsValues =
    base::OneOf<Body, UpdateNetwork, UpdateAllocation, UpdateReservation, UpdateVlan>;

// For any other command, the result has a kind without fields.
GivenValues values_given_in(const CommandBody& body) {
  const auto read = []<class Body>([[maybe_unused]] const Body& it) -> GivenValues {
    [[maybe_unused]] constexpr std::size_t fewer = metadata_entries_max - derived_entries_max;
    if constexpr (EditsValues<Body>)
      return {object_id_of(it.id), nullptr, it.metadata ? &*it.metadata : nullptr};
    else if constexpr (base::OneOf<Body, Allocate>)
      return {{ObjectKind::allocation}, it.options ? &it.options->metadata : nullptr};
    else if constexpr (base::OneOf<Body, CreateNetwork>)
      return {{ObjectKind::network}, it.extras ? &it.extras->metadata : nullptr, nullptr,
              it.vlan ? fewer : metadata_entries_max};
    else if constexpr (base::OneOf<Body, CarveNetworks>)
      return {{ObjectKind::network}, &it.metadata, nullptr, fewer};
    else if constexpr (base::OneOf<Body, CreateReservation, CreateVlan>)
      return {{object_kind<typename Body::Record>()}, &it.metadata};
    else
      return {};
  };
  return std::visit(read, body);
}

CommandBody with_corrections(CommandBody body, const MetadataPatch& corrections) {
  const auto correct_box = [&corrections](auto& box) {
    auto contents = box.value_or_default();
    contents.metadata = patched(std::move(contents.metadata), corrections);
    box.set(std::move(contents));
  };
  const auto correct = [&]<class Body>([[maybe_unused]] Body& it) {
    if constexpr (EditsValues<Body>) {
      if (!it.metadata) return;
      for (const auto& [key, value] : corrections.entries) it.metadata->entries[key] = value;
    } else if constexpr (base::OneOf<Body, Allocate>) {
      correct_box(it.options);
    } else if constexpr (base::OneOf<Body, CreateNetwork>) {
      correct_box(it.extras);
    } else if constexpr (base::OneOf<Body, CarveNetworks, CreateReservation, CreateVlan>) {
      it.metadata = patched(std::move(it.metadata), corrections);
    }
  };
  std::visit(correct, body);
  return body;
}

std::string_view held_value(const CustomField& field, const std::optional<PlanObject>& held) {
  const auto read = [&]<class Object>([[maybe_unused]] const Object& object) {
    if constexpr (HasCustomFields<Object>)
      return value_of_field(field, object);
    else
      return std::string_view();
  };
  return held ? std::visit(read, *held) : std::string_view();
}

struct ValueReview {
  MetadataPatch corrections;
  bool is_doubtful = false;  // Only the resulting object can show whether the write is valid.
};

ValueReview review_values(const Catalog& catalog, const GivenValues& given,
                          const std::optional<PlanObject>& held, bool adds_defaults) {
  ValueReview review;
  auto& corrected = review.corrections.entries;
  std::vector<const CustomField*> defaulted;
  for (const CustomField* const field : catalog.custom_fields(given.id.kind)) {
    const std::string* const value = given.find(field->key);
    const bool has_default = adds_defaults && !field->default_value.empty();
    if (value == nullptr && has_default) {
      defaulted.push_back(field);
    } else if (value == nullptr || value->empty()) {
      if (has_default) corrected[field->key] = std::nullopt;
      review.is_doubtful |= field->is_required;
    } else if (is_normal_value(*field, *value)) {
      review.is_doubtful |= field->is_required && is_built_in_key(field->key);
    } else if (*value != held_value(*field, held)) {
      if (auto normal = normalized_value(*field, *value)) corrected[field->key] = std::move(normal);
      review.is_doubtful = true;
    }
  }
  std::size_t size = given.entries != nullptr ? given.entries->size() : 0;
  for (const bool is_required : {true, false})
    for (const CustomField* const field : defaulted) {
      if (field->is_required != is_required) continue;
      if (size++ < given.entries_max) corrected[field->key] = field->default_value;
      else review.is_doubtful = true;
    }
  return review;
}

void warn_once(Decision& decision, std::string text) {
  if (!std::ranges::contains(decision.notes.warnings, text, &Warning::text))
    decision.warn(std::move(text));
}

// A host's own value hides an inherited one, even if the field does not check that kind of host.
void warn_of_invalid_overrides(Decision& decision, const GivenValues& given) {
  const ObjectKind kind = given.id.kind;
  if (kind != ObjectKind::allocation && kind != ObjectKind::reservation) return;
  for (const auto* const field : decision.plan.catalog().custom_fields(ObjectKind::network)) {
    if (!field->is_inherited || applies_to(*field, kind)) continue;
    const std::string* const value = given.find(field->key);
    if (value == nullptr || normalized_value(*field, *value)) continue;
    warn_once(decision, fmt::format("{}={} hides the network's value, and should be {}.",
                                    field->key, *value, allowed_values(*field)));
  }
}

// ---- after the decision ----

// The error says how the write has broken the field's rules.
template <class Object>
std::expected<void, std::string> check_field_rules(const AddressPlan& plan,
                                                   const CustomField& field,
                                                   const std::optional<PlanObject>& held,
                                                   const Object& written) {
  const std::string_view value = value_of_field(field, written);
  if (held && value == held_value(field, held)) return {};
  if (!is_normal_value(field, value))
    return std::unexpected(fmt::format(R"(the field "{}" must be {}, not "{:.100}")", field.key,
                                       allowed_values(field), value));
  const Network* network = nullptr;
  if constexpr (requires { written.network_id; })
    network = &plan.network(written.network_id)->network;
  if (!lacks_value(field, written, network)) return {};
  return std::unexpected(
      fmt::format("the field \"{}\" is required{}", field.key,
                  field.type == FieldType::text ? "" : " and must be " + allowed_values(field)));
}

std::string name_in_request(const CustomField& field, ObjectKind kind) {
  if (field.key == "description") return kind == ObjectKind::reservation ? "reason" : field.key;
  return field.key == "hostname" || field.key == "owner" ? field.key : "metadata." + field.key;
}

// Clients adopt a host by allocating its observed address with its observed MAC address. They send
// no owner or expiry, and unlike the NetBox API, they do not override the observation.
bool is_adoption(const Decision& decision, const CommandBody& body, const Allocation& host) {
  const AddressPlan& plan = decision.plan;
  const auto* const command = std::get_if<Allocate>(&body);
  if (command == nullptr || !command->options || !command->options->ip || command->count != 1)
    return false;
  const AllocateOptions& options = *command->options;
  if (decision.rules.adoptions_are_stated && !options.adopts.value_or(true)) return false;
  if (options.overrides.observation || !options.owner.empty() || host.expires_at) return false;
  const VrfId vrf = plan.network(host.network_id)->network.vrf;
  const PackedObservation seen = plan.observations().find(vrf, host.first);
  return seen && seen.unpacked(vrf).mac == planned_mac_of(host);
}

void warn_of_guessed_adoption(Decision& decision, const Allocate& command,
                              const CustomField& field) {
  if (!decision.rules.adoptions_are_stated || command.options->adopts.has_value()) return;
  warn_once(decision,
            fmt::format(R"(The required field "{}" has no value, because an observed address )"
                        "counts as an adopted host. Give it a value, or set adopt to true or "
                        "false.", field.key));
}

// Checks the outcome of a command. A reused object was not written, and all objects of a list have
// the same values.
struct WrittenObjectCheck {
  Decision& decision;
  const CommandBody& body;
  const std::optional<PlanObject>& held;

  template <class Object>
  Checked operator()([[maybe_unused]] const Object& written) const {
    if constexpr (HasCustomFields<Object>) {
      const AddressPlan& plan = decision.plan;
      for (const CustomField* const field : plan.catalog().custom_fields(object_kind<Object>())) {
        const auto checked = check_field_rules(plan, *field, held, written);
        if (checked) continue;
        if constexpr (base::OneOf<Object, Allocation>)
          if (value_of_field(*field, written).empty() && is_adoption(decision, body, written)) {
            warn_of_guessed_adoption(decision, std::get<Allocate>(body), *field);
            continue;
          }
        // An old invalid value does not keep its network from getting subnets.
        if constexpr (base::OneOf<Object, Network>)
          if (!held && has_value_of_parent(plan, *field, written)) continue;
        return std::unexpected(Error{.code = ErrorCode::invalid_field,
                                     .detail = "nothing was changed, because " + checked.error(),
                                     .field = name_in_request(*field, object_kind<Object>())});
      }
    }
    return {};
  }
  Checked operator()(const NetworkView& view) const {
    return view.is_reused ? Checked() : (*this)(static_cast<const Network&>(view));
  }
  template <class Object>
  Checked operator()(const std::vector<Object>& list) const {
    return list.empty() ? Checked() : (*this)(list.front());
  }
};

Outcome decide_and_check(Decision& decision, const CommandBody& body,
                         const std::optional<PlanObject>& held) {
  Attempt attempt(decision);
  Outcome outcome = decision.decide_any(body);
  if (auto checked = std::visit(WrittenObjectCheck{decision, body, held}, outcome); !checked) {
    attempt.undo();
    outcome = checked.error();
  } else {
    attempt.keep();
  }
  return outcome;
}

}  // namespace

Outcome decide_with_fields(Decision& decision, const CommandBody& body) {
  if (names_model(body)) return decide_copy(decision, body);  // Each of its parts returns here.
  const Catalog& catalog = decision.plan.catalog();
  if (catalog.custom_fields().empty() || !decision.rules.has_custom_fields)
    return decision.decide_any(body);
  const GivenValues given = values_given_in(body);
  warn_of_invalid_overrides(decision, given);
  if (catalog.custom_fields(given.id.kind).empty()) return decision.decide_any(body);
  const bool is_new = given.id.number == 0;
  const std::optional<PlanObject> held = is_new ? std::nullopt : decision.plan.find(given.id);
  ValueReview review = review_values(catalog, given, held, is_new);
  const bool inherits = is_new && decision.rules.new_objects_inherit_fields;
  const Metadata none;
  const Metadata& own = given.entries != nullptr ? *given.entries : none;
  if (inherits)
    inherit_values(decision, body, given.id.kind, own, given.entries_max, review.corrections);
  const auto decide = [&](const CommandBody& one) {
    return review.is_doubtful ? decide_and_check(decision, one, held) : decision.decide_any(one);
  };
  if (review.corrections.entries.empty()) return decide(body);
  decision.stated_metadata = &own;
  Outcome outcome = decide(with_corrections(body, review.corrections));
  decision.stated_metadata = nullptr;
  if (inherits) warn_of_contradicting_defaults(decision, given.id.kind, own, outcome);
  return outcome;
}

std::optional<CommandBody> with_values_of_parent(Decision& decision, const CommandBody& row,
                                                 const RowTerms& terms) {
  if (!std::holds_alternative<CreateNetwork>(row) || !decision.rules.new_objects_inherit_fields)
    return std::nullopt;
  const GivenValues given = values_given_in(row);
  const Metadata none;
  MetadataPatch copies;
  inherit_values(decision, row, given.id.kind, given.entries != nullptr ? *given.entries : none,
                 given.entries_max, copies);
  // The next import of the same file would remove a copy that the row clears. A field that cannot
  // do without its copy keeps it, because a strict import would fail otherwise.
  if (decision.rules.cleared_cells_inherit_nothing)
    for (const CustomField* const field : decision.plan.catalog().custom_fields(given.id.kind))
      if ((!field->is_required || !field->default_value.empty()) &&
          (has_field(terms.resets, "metadata") ||
           has_field(terms.resets, "metadata." + field->key)))
        copies.entries.erase(field->key);
  if (copies.entries.empty()) return std::nullopt;
  return with_corrections(row, copies);
}

std::optional<CommandBody> normalized_row(const Catalog& catalog, const CommandBody& row,
                                          const std::optional<PlanObject>& held) {
  const ValueReview review = review_values(catalog, values_given_in(row), held, false);
  if (review.corrections.entries.empty()) return std::nullopt;
  return with_corrections(row, review.corrections);
}

std::optional<CommandBody> settled_row(const Decision& decision, const CommandBody& body,
                                       const RowTerms& terms, const std::optional<PlanObject>& held,
                                       std::size_t row, std::vector<RowWarning>& warnings) {
  if (!held && terms.rivals.empty()) return std::nullopt;
  const Catalog& catalog = decision.plan.catalog();
  const GivenValues given = values_given_in(body);
  const auto number = static_cast<std::uint32_t>(row);
  MetadataPatch corrections;
  const Cells stored = held ? cells_of(*held) : Cells();
  const auto cell_of = [&](const std::string& key) {
    const std::string* const value = given.find(key);
    const std::string name = "metadata." + key;
    const std::string old = cell_in(stored, name);
    return CellDifference{name, old == empty_entry_cell ? "" : old, value != nullptr ? *value : ""};
  };
  const auto keep = [&](const std::string& key, RowConcern concern, const std::string& detail) {
    const CellDifference cell = cell_of(key);
    corrections.entries[key] = stored.contains(cell.name) ? std::optional(cell.held) : std::nullopt;
    warnings.push_back({number, detail, false, cell.name, concern});
  };
  for (const auto& [key, rival] : terms.rivals) {
    const CellDifference cell = cell_of(key);
    const bool only_fills = rival.empty() && (cell.held.empty() || cell.held == cell.wanted);
    if (only_fills || is_respelled(catalog, given.id.kind, {cell.name, rival, cell.wanted}))
      continue;
    const std::string dispute =
        fmt::format("{} of {} is {} in its column, but {} in the cell metadata", cell.name,
                    subject_of_row(body), shown_cell(cell.wanted), shown_cell(rival));
    std::string remedy;
    if (decision.rules.imports_name_every_loss && !rival.empty())
      remedy = fmt::format(". To apply the JSON, ignore that column, as in "
                           "`--on-conflict update --column {}=ignore`", cell.name);
    if (held)
      keep(key, RowConcern::differs,
           dispute + ", so it stays " + shown_cell(cell.held) + ": give both the same value" +
               remedy);
    else
      warnings.push_back({number, dispute + ", so the column applies" + remedy});
  }
  for (const CustomField* const field : catalog.custom_fields(given.id.kind)) {
    if (corrections.entries.contains(field->key)) continue;
    const CellDifference cell = cell_of(field->key);
    if (const std::optional<std::string> normal = normalized_value(*field, cell.wanted)) {
      if (*normal != cell.wanted) corrections.entries[field->key] = normal;
    } else if (!cell.held.empty() && normalized_value(*field, cell.held) &&
               (!terms.seen || terms.seen->contains(cell.name))) {
      keep(field->key, RowConcern::invalid_value,
           kept_cell_text(body, cell) + ", because it must be " + allowed_values(*field));
    }
  }
  if (corrections.entries.empty()) return std::nullopt;
  return with_corrections(body, corrections);
}

void warn_of_row_values(const Decision& decision, const std::optional<PlanObject>& held,
                        const PlanObject& written, std::size_t row, bool is_strict,
                        ImportReport& report) {
  const AddressPlan& plan = decision.plan;
  const bool has_concern = decision.rules.imports_have_one_rule;
  // Harmless warnings must not crowd out the one that stops the import.
  if (report.warnings.size() >= row_value_warnings_max &&
      (!has_concern || report.warnings.back().concern != RowConcern::none))
    return;
  const auto warn = [&]<class Object>([[maybe_unused]] const Object& object) {
    if constexpr (HasCustomFields<Object>)
      for (const CustomField* const field : plan.catalog().custom_fields(object_kind<Object>())) {
        const auto checked = check_field_rules(plan, *field, held, object);
        if (checked) continue;
        // A default exists so that scripts can omit the field.
        const bool may_lack = decision.rules.imports_name_every_loss &&
                              !field->default_value.empty() &&
                              value_of_field(*field, object).empty();
        if (may_lack && report.warnings.size() >= row_value_warnings_max) continue;
        const bool stops = has_concern && !may_lack;
        report.warnings.push_back(
            {.row = static_cast<std::uint32_t>(row),
             .detail =
                 (stops && is_strict ? "" : "the row is imported, although ") + checked.error(),
             .concern = stops ? RowConcern::invalid_value : RowConcern::none,
             .invalid_field = field->key});
      }
  };
  std::visit(warn, written);
}

}  // namespace ipam
