// Warns when a write creates a label that differs from an existing label only in letter case, such
// as the sites "london" and "London". This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "api/core/action.hpp"
#include "api/core/json.hpp"
#include "ipam/index/catalog/label_table.hpp"

namespace api {

using LabelTest = std::function<bool(const ipam::Label&)>;
// Returns a label whose name differs from `name` only in case, and that `is_visible` accepts.
std::optional<ipam::Label> find_similar_label(const ipam::LabelTable& labels, ipam::LabelKind kind,
                                              const std::string& name,
                                              const LabelTest& is_visible = {});

// Adds a Warning header to the response if the write creates such a label. The write may change
// networks, a VLAN or a label.
Write warning_of_similar_label(Write write);

// Like warning_of_similar_label(), but only if the request sets a site, tenant, role or VLAN group
// in its metadata. Other writes skip the check, so they need no read barrier. If `body` is an
// Answer, it is returned unchanged.
Body warning_of_similar_metadata(Fields& fields, Body body);

}  // namespace api
