// Translates one label or VLAN that a NetBox client sent into operations. This code does no I/O.
#pragma once

#include <map>
#include <vector>

#include "netbox/catalog/catalog_schema.hpp"
#include "netbox/core/form.hpp"

namespace netbox {

// The state that is shared while the objects of one request are translated.
struct CatalogRequest {
  const ipam::StateMachine& state;
  const api::Caller& caller;
  const CatalogModel& model;
  http::Method method;
  // The operations for all objects of the request. For each object, only its first operation
  // returns the record that the response shows.
  std::vector<ipam::Operation> operations = {};
  std::vector<std::string> new_tags = {};
};

class CatalogForm {
 public:
  CatalogForm(CatalogRequest& request, const json::object& object);

  // Each of the next four functions appends operations to the request, or records an error.
  void create();
  void take_vlan(std::uint64_t group_id);
  void change(std::uint64_t id);  // updates or deletes the record, depending on the method
  // Changes the tag with this slug, and creates the tag if an update finds none. Ansible uses the
  // slug in place of the id for a tag that is not stored yet.
  void change_tag(const std::string& slug);

  Form& form() { return form_; }
  const std::optional<http::Response>& refusal() const { return refusal_; }

 private:
  void add(ipam::CommandBody body) { request_.operations.push_back({std::move(body), {}}); }
  std::optional<std::string> read_name(std::size_t bytes_max);
  std::optional<std::string> read_stored(const StoredField& field);
  std::optional<std::string> read_scope();
  std::optional<std::string> read_vid_bounds();
  std::optional<std::string> read_ranges();
  ipam::MetadataPatch read_metadata();
  ipam::UpdateLabel read_label();
  ipam::UpdateVlan read_vlan(const ipam::Vlan& before);
  void create_label(ipam::LabelKind kind, const std::string& slug);
  void create_vlan(const ipam::Label* from_group);
  void change_label(const ipam::Label& label);
  void store_tags(const ipam::MetadataPatch& patch);

  CatalogRequest& request_;
  const json::object& object_;
  Form form_;
  ipam::Metadata metadata_before_;  // the metadata of the label before the update
  std::optional<http::Response> refusal_;
};

}  // namespace netbox
