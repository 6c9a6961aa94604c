// The commands for VLANs, labels and custom fields.
#pragma once

#include "ipam/model/catalog/custom_field.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/commands/traits.hpp"

namespace ipam {

struct VidRange {
  std::uint32_t first = vid_min;
  std::uint32_t last = vid_max;

  static void fields(auto& it, auto visit) { visit(it.first, it.last); }
  friend bool operator==(const VidRange&, const VidRange&) = default;
};

// As a row of an import, it takes over an implicit VLAN with the same place.
struct CreateVlan {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Vlan;
  std::string group = {};
  std::uint32_t vid = 0;              // 0 takes the lowest free VID of `ranges`
  std::vector<VidRange> ranges = {};  // empty for all VIDs
  std::string name = {};
  VlanStatus status = VlanStatus::active;
  std::string description = {};
  std::vector<std::string> tags = {};
  Metadata metadata = {};

  static void fields(auto& it, auto visit) {
    visit(it.group, it.vid, it.ranges, it.name, it.status, it.description, it.tags, it.metadata);
  }
  friend bool operator==(const CreateVlan&, const CreateVlan&) = default;
};

// Absent fields stay unchanged. The VLAN's networks follow a change of its group, VID or name.
struct UpdateVlan {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Vlan;
  VlanId id;
  std::optional<std::string> group = {};
  std::optional<std::uint32_t> vid = {};
  std::optional<std::string> name = {};
  std::optional<VlanStatus> status = {};
  std::optional<std::string> description = {};
  std::optional<std::vector<std::string>> tags = {};
  std::optional<MetadataPatch> metadata = {};

  static void fields(auto& it, auto visit) {
    visit(it.id, it.group, it.vid, it.name, it.status, it.description, it.tags, it.metadata);
  }
  friend bool operator==(const UpdateVlan&, const UpdateVlan&) = default;
};

// It is refused while networks use the VLAN.
struct DeleteVlan {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Vlan;
  VlanId id;

  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const DeleteVlan&, const DeleteVlan&) = default;
};

// As a row of an import, it takes over an implicit label with the same name.
struct CreateLabel {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Label;
  LabelKind kind = LabelKind::site;
  std::string name = {};
  std::string slug = {};  // derived from the name if it is empty
  std::string description = {};
  Metadata metadata = {};

  static void fields(auto& it, auto visit) {
    visit(it.kind, it.name, it.slug, it.description, it.metadata);
  }
  friend bool operator==(const CreateLabel&, const CreateLabel&) = default;
};

// Absent fields stay unchanged, except that a slug which was derived from the name follows it. A
// new name is written into every object that uses the label.
struct UpdateLabel {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Label;
  LabelId id;
  std::optional<std::string> name = {};
  std::optional<std::string> slug = {};  // derived from the name if it is empty
  std::optional<std::string> description = {};
  std::optional<MetadataPatch> metadata = {};
  // If this is set, the label is merged into that one, and the fields above are ignored.
  LabelId into = {};

  static void fields(auto& it, auto visit) {
    visit(it.id, it.name, it.slug, it.description, it.metadata, base::since(4, it.into));
  }
  friend bool operator==(const UpdateLabel&, const UpdateLabel&) = default;
};

// It is refused while objects use the label.
struct DeleteLabel {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Label;
  LabelId id;

  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const DeleteLabel&, const DeleteLabel&) = default;
};

// As a row of an import, it extends the field that has its key and one of its kinds.
struct CreateCustomField {
  static constexpr CommandTraits traits{.since = 6, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = CustomField;
  std::string key = {};
  std::vector<std::string> kinds = {};
  FieldType type = FieldType::text;
  std::vector<std::string> choices = {};
  bool is_required = false;
  std::string default_value = {};
  std::string label = {};
  std::string description = {};
  bool has_column = false;
  bool is_inherited = false;
  bool is_loose = false;
  bool is_multiple = false;

  static void fields(auto& it, auto visit) {
    visit(it.key, it.kinds, it.type, it.choices, it.is_required, it.default_value, it.label,
          it.description, it.has_column, base::since(7, it.is_inherited),
          base::since(7, it.is_loose), base::since(7, it.is_multiple));
  }
  friend bool operator==(const CreateCustomField&, const CreateCustomField&) = default;
};

// Absent members stay unchanged.
struct UpdateCustomField {
  static constexpr CommandTraits traits{.since = 6, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = CustomField;
  CustomFieldId id;
  std::optional<std::vector<std::string>> kinds = {};
  std::optional<FieldType> type = {};
  std::optional<std::vector<std::string>> choices = {};
  std::optional<bool> is_required = {};
  std::optional<std::string> default_value = {};
  std::optional<std::string> label = {};
  std::optional<std::string> description = {};
  std::optional<bool> has_column = {};
  std::optional<bool> is_inherited = {};
  std::optional<bool> is_loose = {};
  std::optional<bool> is_multiple = {};

  static void fields(auto& it, auto visit) {
    visit(it.id, it.kinds, it.type, it.choices, it.is_required, it.default_value, it.label,
          it.description, it.has_column, base::since(7, it.is_inherited),
          base::since(7, it.is_loose), base::since(7, it.is_multiple));
  }
  friend bool operator==(const UpdateCustomField&, const UpdateCustomField&) = default;
};

// The objects keep their values.
struct DeleteCustomField {
  static constexpr CommandTraits traits{.since = 6, .permission = Permission::plan_editor,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = CustomField;
  CustomFieldId id;

  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const DeleteCustomField&, const DeleteCustomField&) = default;
};

}  // namespace ipam
