// A label gives a stable id and a slug to the name of a site, tenant, role, VLAN group or tag.
// Objects keep the name as text, so renaming a label rewrites the objects that use it. This code
// does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

// The kinds of labels. The numbers are written to disk and to the log, so a number must never be
// reused.
enum class LabelKind : std::uint8_t { site = 1, tenant = 2, role = 3, vlan_group = 4, tag = 5 };
inline constexpr LabelKind label_kind_last = LabelKind::tag;
inline constexpr std::array label_kinds = {LabelKind::site, LabelKind::tenant, LabelKind::role,
                                           LabelKind::vlan_group, LabelKind::tag};
constexpr bool is_valid(LabelKind kind) {
  return kind >= LabelKind::site && kind <= label_kind_last;
}
// Returns the name of the kind. Except for `tag`, it is also the metadata key in which objects
// store the label's name.
std::string_view to_string(LabelKind kind);
std::optional<LabelKind> parse_label_kind(std::string_view text);
// Returns the kind's name as it appears in messages, such as "VLAN group".
std::string_view noun_of(LabelKind kind);

struct Label {
  LabelId id;
  LabelKind kind = LabelKind::site;
  std::string name = {};  // unique within the kind
  std::string slug = {};  // unique within the kind
  std::string description = {};
  Metadata metadata = {};
  // The revision of the last change. It is 0 if the label was derived from objects that an earlier
  // release stored.
  Revision revision = {};
  // True if the label exists only because objects use its name. Such a label is deleted with the
  // last of those objects, unless an edit has made it permanent.
  bool is_implicit = false;
  // The creation time. It is 0 if the label was created before command version 4.
  TimeMs created_at = 0;
  TimeMs updated_at = 0;  // 0 until the first edit
  // The ID that an imported label had in NetBox, or 0. NetBox numbers each kind separately, so it
  // cannot be `id`. It is below `id`, so no later label gets it from the counter.
  std::uint64_t netbox_id = 0;

  // It is unique within the kind, and never changes.
  std::uint64_t id_in_netbox_api() const { return netbox_id != 0 ? netbox_id : id.value(); }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.kind, it.name, it.slug, it.description, it.metadata, it.revision,
          it.is_implicit, base::since(4, it.created_at), base::since(4, it.updated_at),
          base::since(7, it.netbox_id));
  }
  friend bool operator==(const Label&, const Label&) = default;
};

// A NetBox file that only refers to a label gives it a name, a slug and an ID. Returns true if a
// later row with that ID brings the remaining values.
bool is_completed_by(const Label& label, const auto& row, std::uint64_t netbox_id) {
  const auto is_bare = [](const auto& it) {
    return it.description.empty() && it.metadata.empty();
  };
  return netbox_id != 0 && label.netbox_id == netbox_id && label.updated_at == 0 &&
         is_bare(label) && !is_bare(row);
}

// A slug has 1 to slug_bytes_max ASCII letters, digits, hyphens and underscores, as in NetBox.
bool is_slug(std::string_view text);
// Derives a slug from a name. For example, "New York (DC 1)" becomes "new-york-dc-1". The result is
// empty if the name has no ASCII letter or digit. It is short enough that a numeric suffix can be
// appended.
std::string slug_of(std::string_view name);

}  // namespace ipam
