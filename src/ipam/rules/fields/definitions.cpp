#include "ipam/rules/fields/definitions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/try.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {
namespace {

Checked prepare_definition(Decision& decision, CustomField& field) {
  decision.plan.note_steps(field.choices.size() + decision.plan.catalog().custom_fields().size());
  TRY_VOID(normalize_definition(field));
  return check_room_for_field(decision.plan.catalog(), field);
}

const CustomField* field_extended_by(const Catalog& catalog, const CreateCustomField& row) {
  for (const auto& [id, field] : catalog.custom_fields())
    if (field.key == row.key &&
        std::ranges::find_first_of(field.kinds, row.kinds) != field.kinds.end())
      return &field;
  return nullptr;
}

Outcome extend_field(Decision& decision, const CustomField& field, const CreateCustomField& row,
                     bool updates) {
  if (field.type != row.type)
    return Error{ErrorCode::custom_field_exists,
                 fmt::format("it already exists with the type {}", to_string(field.type))};
  UpdateCustomField update{.id = field.id, .kinds = field.kinds, .choices = field.choices};
  for (const ObjectKind kind : kinds_with_fields)
    if (std::ranges::contains(row.kinds, to_string(kind)) &&
        decision.plan.catalog().custom_field(kind, row.key) == nullptr)
      update.kinds->emplace_back(to_string(kind));
  for (const std::string& choice : row.choices)
    if (!normalized_value(field, choice)) update.choices->push_back(choice);
  if (updates) {
    if (row.is_required) update.is_required = true;
    if (row.has_column) update.has_column = true;
    if (row.is_inherited) update.is_inherited = true;
    if (!row.default_value.empty()) update.default_value = row.default_value;
    if (!row.label.empty()) update.label = row.label;
    if (!row.description.empty()) update.description = row.description;
  }
  // A row that changes nothing needs no permission.
  CustomField extended = field;
  if (apply_update(extended, update).has_value() && extended == field) return field;
  return decision.decide_any(update);
}

// Hosts read an inherited field even if it is not for their kind, so they can have no second one.
bool hides_inherited_field(const CustomField& field, const CustomField& other) {
  return other.is_inherited && other.key == field.key && other.id != field.id &&
         (applies_to(field, ObjectKind::allocation) || applies_to(field, ObjectKind::reservation));
}

// A definition has no revision, so an old export can bring back what somebody has removed. Returns
// an empty string for a new field of a file that comes from elsewhere.
std::string changed_definition_text(const Import& command, const std::optional<CustomField>& before,
                                    const CustomField& after) {
  if (before)
    return fmt::format("the row changes the definition of the field {:?}: {}", after.key,
                       changed_fields(*before, after));
  if (std::ranges::none_of(command.terms, [](const auto& row) { return row.seen.has_value(); }))
    return {};
  return fmt::format("the row creates the field {:?}, which may have been deleted after the export",
                     after.key);
}

}  // namespace

Checked check_room_for_field(const Catalog& catalog, const CustomField& field) {
  for (const ObjectKind kind : kinds_with_fields) {
    if (!applies_to(field, kind)) continue;
    const CustomField* const holder = catalog.custom_field(kind, field.key);
    if (holder != nullptr && holder->id != field.id)
      return std::unexpected(
          Error{ErrorCode::custom_field_exists,
                fmt::format("the {} field \"{}\" already exists as {}; edit that field instead",
                            to_string(kind), field.key, to_string(holder->id))});
    if (holder == nullptr && catalog.custom_fields(kind).size() >= custom_fields_per_kind_max)
      return std::unexpected(
          Error{ErrorCode::too_many_custom_fields,
                fmt::format("there can be at most {} {} fields; delete one first",
                            custom_fields_per_kind_max, to_string(kind))});
  }
  for (const auto& [id, other] : catalog.custom_fields())
    if (hides_inherited_field(field, other) || hides_inherited_field(other, field))
      return std::unexpected(
          Error{ErrorCode::custom_field_exists,
                fmt::format("{} also has the key \"{}\", but networks and their hosts must "
                            "share an inherited field; use one field for all of these kinds",
                            to_string(id), field.key)});
  return {};
}

void import_definition(Decision& decision, const Import& command, std::size_t row,
                       ImportReport& report) {
  const CommandBody& body = command.rows[row].body;
  const auto& wanted = std::get<CreateCustomField>(body);
  const bool updates = command.on_conflict == OnConflict::update;
  const std::size_t changes_before = decision.changes.size();
  const CustomField* const existing = field_extended_by(decision.plan.catalog(), wanted);
  const bool is_new = existing == nullptr;
  const auto before = is_new ? std::nullopt : std::optional(*existing);
  decision.plan.note_steps(wanted.choices.size());
  const auto within_limits = check_limits(body, decision.version);
  const Outcome outcome = !within_limits ? Outcome(within_limits.error())
                          : is_new       ? decision.decide_any(body)
                                         : extend_field(decision, *existing, wanted, updates);
  if (const auto* const error = std::get_if<Error>(&outcome)) {
    report.warnings.push_back(
        {static_cast<std::uint32_t>(row),
         fmt::format("the field \"{:.64}\" is skipped: {}", wanted.key, error->detail), true});
    ++report.skipped;
  } else if (decision.changes.size() > changes_before) {
    ++(is_new ? report.created : report.updated);
    if (!decision.rules.imports_have_one_rule) return;
    std::string text = changed_definition_text(command, before, std::get<CustomField>(outcome));
    if (!text.empty())
      report.warnings.push_back({static_cast<std::uint32_t>(row), std::move(text)});
  } else {
    ++(updates ? report.unchanged : report.skipped);
  }
}

Outcome Decision::decide(const CreateCustomField& command) {
  CustomField field = record_from(command);
  if (auto checked = prepare_definition(*this, field); !checked) return checked.error();
  field.id = implied.next_id<CustomField>();
  field = put_record(*this, std::move(field));
  audit("custom_field_created", to_string(field.id), "Created " + display_name(field));
  return field;
}

Outcome Decision::decide(const UpdateCustomField& command) {
  const std::optional<CustomField> before = plan.catalog().find(command.id);
  if (!before) return record_not_found(command.id);
  CustomField after = *before;
  if (command.type.value_or(after.type) != FieldType::choice) after.choices.clear();
  if (auto checked = apply_update(after, command); !checked) return checked.error();
  if (auto checked = prepare_definition(*this, after); !checked) return checked.error();
  if (after == *before) return after;
  after = put_record(*this, std::move(after));
  audit("custom_field_updated", to_string(after.id),
        fmt::format("Updated {}: {}", display_name(after), changed_fields(*before, after)));
  return after;
}

Outcome Decision::decide(const DeleteCustomField& command) {
  const std::optional<CustomField> field = plan.catalog().find(command.id);
  if (!field) return record_not_found(command.id);
  delete_record(*this, command.id);
  audit("custom_field_deleted", to_string(command.id), "Deleted " + display_name(*field));
  return std::monostate();
}

}  // namespace ipam
