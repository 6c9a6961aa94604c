// One object of a write request, while it is translated into operations. This code does no I/O.
#pragma once

#include "netbox/core/form.hpp"

namespace netbox {

struct Item {
  const ipam::StateMachine& state;
  ipam::CommandVersion version;
  const api::Caller& caller;
  std::vector<ipam::Operation>& operations;  // the operations of the whole request
  Form form;
  std::uint64_t id;  // the object's id, from the path or from the array element
  bool is_partial;   // true for PATCH
  std::optional<http::Response> refusal = {};
  // The object must still have this revision, because the operation was computed from it.
  std::optional<ipam::Revision> if_revision = {};
  bool is_strict = false;

  void add(ipam::CommandBody body) { operations.push_back({std::move(body), {}}); }
  // Returns the network with this id. If there is none, it sets `refusal` and returns nullptr.
  const ipam::Network* network();
  std::optional<std::string> required(std::string_view name);
  // Stores a NetBox field in the metadata. An empty value removes the key.
  void keep(ipam::MetadataPatch& patch, const std::string& key, const std::string& value);
  // Reads `tags`, `add_tags` and `remove_tags`, given the object's current tags and revision.
  std::optional<std::vector<std::string>> tags(const std::vector<std::string>& current,
                                               ipam::Revision revision);
  // Reads `tenant` or `role` into a patch that already has the request's custom fields. If the
  // custom fields have a key of the same name, the request's own field takes precedence, even if it
  // is null.
  void read_label(ipam::LabelKind kind, const ipam::Metadata& current, ipam::MetadataPatch& patch);
  // Reads the scope, site and VLAN of a prefix. REQUIRES: `fields` has a metadata patch.
  void read_site_and_vlan(const ipam::Network& current, ipam::UpdateNetwork& fields);
};

// Reads the fields of a new address, and adds the operation that allocates it. `length` is the
// prefix length that the request gives it.
void allocate(Item& item, const ipam::Network& network, std::optional<int> length,
              ipam::AllocateOptions options);

// Translates each object of the request, and submits the operations as one command. `target` is
// the kind of command that a request for a single object becomes, which lets If-Match be checked.
using Translate = void(Item&);
api::Body submit(const api::Call& call, Translate* translate, ipam::CommandBody target = {});

}  // namespace netbox
