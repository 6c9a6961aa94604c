// Renders labels and VLANs in NetBox's format. This code does no I/O.
#pragma once

#include "netbox/catalog/catalog_schema.hpp"

namespace netbox {

// Returns the VLAN with the site and the name that its networks imply, or nullopt if none of the
// networks of a VRF-limited caller uses it.
std::optional<ipam::Vlan> vlan_seen_by(const ipam::StateMachine& state, const api::Caller& caller,
                                       ipam::Vlan vlan);
// Returns the name of the VLAN's group, or an empty string if it has only a site or neither.
std::string vlan_group_name(const ipam::Vlan& vlan);

class CatalogDisplay {
 public:
  CatalogDisplay(const api::Call& call, const CatalogModel& model);

  // If `visits` is given, it receives the number of objects visited to count the label's uses, for
  // comparison with api::list_visits_max.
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
  std::string fields_;  // separated by commas; empty for all
  std::string omitted_;
};

}  // namespace netbox
