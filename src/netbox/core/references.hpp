// Finds the labels and VLANs that NetBox objects refer to, and renders them as nested objects. The
// id of a label is its id_in_netbox_api(). This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string_view>

#include "api/core/handlers.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace netbox {

namespace json = boost::json;

// These two functions return whether the caller may see a label or a VLAN. A token that is limited
// to certain VRFs sees a label only if a network or an address in those VRFs uses it. It sees a
// VLAN only if a network in those VRFs uses it.
bool may_see(const ipam::StateMachine& state, const api::Caller& caller, const ipam::Label& label);
bool may_see(const ipam::StateMachine& state, const api::Caller& caller, const ipam::Vlan& vlan);

// These return nothing if the record does not exist or the caller may not see it.
std::optional<ipam::Label> find_label(const ipam::StateMachine& state, const api::Caller& caller,
                                      ipam::LabelKind kind, std::uint64_t id);
std::optional<ipam::Label> find_label(const ipam::StateMachine& state, const api::Caller& caller,
                                      ipam::LabelKind kind, std::string_view name);
std::optional<ipam::Label> find_label_by_slug(const ipam::StateMachine& state,
                                              const api::Caller& caller, ipam::LabelKind kind,
                                              std::string_view slug);
const ipam::Vlan* find_vlan(const ipam::StateMachine& state, const api::Caller& caller,
                            std::uint64_t id);

// Returns the nested JSON form of a label, or null if no label has the name. A tag without a label
// is rendered with the id 0 instead. That happens only in the data of 1.0.0, or if the tag is
// deleted while a list is being read.
json::value nested_label(const ipam::StateMachine& state, std::string_view base_url,
                         ipam::LabelKind kind, std::string_view name);
// Returns JSON null if `vlan` is nullptr.
json::value nested_vlan(std::string_view base_url, const ipam::Vlan* vlan);

}  // namespace netbox
