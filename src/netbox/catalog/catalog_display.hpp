// Renders labels and VLANs in NetBox's format. This code does no I/O.
#pragma once

#include "netbox/catalog/catalog_schema.hpp"

namespace netbox {

// Returns the VLAN as the caller sees it, with the site and the name that its networks imply.
// Returns nullopt if the caller is limited to certain VRFs and no network in those VRFs uses the
// VLAN.
std::optional<ipam::Vlan> vlan_seen_by(const ipam::StateMachine& state, const api::Caller& caller,
                                       ipam::Vlan vlan);
// Returns the name of the VLAN's VLAN group, or an empty string if it is in none. A site does not
// count as a group here.
std::string vlan_group_name(const ipam::Vlan& vlan);

class CatalogDisplay {
 public:
  CatalogDisplay(const api::Call& call, const CatalogModel& model);

  // Renders a label or a VLAN as a NetBox object. The optional `visits` receives the number of
  // objects that were visited to count the label's uses. The caller compares it with
  // api::list_visits_max.
  json::object object(const ipam::StateMachine& state, const ipam::Label& label,
                      std::size_t* visits = nullptr) const;
  json::object object(const ipam::StateMachine& state, const ipam::Vlan& vlan) const;
  // Applies the parameters `brief`, `fields` and `omit`.
  json::object selected(json::object object) const;

  const CatalogModel& model() const { return model_; }
  const api::Caller& caller() const { return caller_; }
  const std::string& base_url() const { return base_url_; }

 private:
  json::object head(std::uint64_t id, std::string_view display) const;
  void add_stored(json::object& object, const ipam::StateMachine& state,
                  ipam::Metadata metadata) const;
  json::value stored(const ipam::StateMachine& state, const StoredField& field,
                     const ipam::Metadata& metadata) const;
  json::array tags(const ipam::StateMachine& state, const std::vector<std::string>& names) const;

  const CatalogModel& model_;
  api::Caller caller_;
  std::string base_url_;
  // The comma-separated names of the fields to show. An empty string means all fields.
  std::string fields_;
  std::string omitted_;
};

}  // namespace netbox
