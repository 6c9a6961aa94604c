// Holds one object of a NetBox write request while it is being translated into operations. This
// code does no I/O.
#pragma once

#include "netbox/core/form.hpp"
#include "netbox/core/nat_fields.hpp"

namespace netbox {

struct Item {
  const ipam::StateMachine& state;
  const api::Caller& caller;
  std::vector<ipam::Operation>& operations;  // the operations of the whole request
  Form form;
  // The object's id. It comes from the URL path, or from the object's `id` field in a bulk request.
  std::uint64_t id;
  bool is_partial;  // true for PATCH
  std::optional<http::Response> refusal = {};
  // If set, the operation succeeds only if the object still has this revision. It is set when the
  // operation was computed from the object's current state.
  std::optional<ipam::Revision> if_revision = {};
  bool is_strict = false;
  bool is_in_array = false;
  ipam::CommandVersion version = ipam::command_version_latest;  // the active one
  NatEdits* nat = nullptr;  // Only the requests about IP addresses use it.

  void add(ipam::CommandBody body) { operations.push_back({std::move(body), {}}); }
  // Returns the network whose id is `id`. If there is none, it sets `refusal` and returns nullptr.
  const ipam::Network* network();
  std::optional<std::string> required(std::string_view name);
  // Stores a NetBox field in the metadata. An empty value removes the key.
  void keep(ipam::MetadataPatch& patch, const std::string& key, const std::string& value);
  // Reads `tags`, `add_tags` and `remove_tags`, given the object's current tags and revision.
  std::optional<std::vector<std::string>> tags(const std::vector<std::string>& current,
                                               ipam::Revision revision);
  // Reads the `tenant` or `role` field into `patch`, which already holds the request's custom
  // fields. The regular field takes precedence over a custom field with the same name, even if the
  // regular field is null.
  void read_label(ipam::LabelKind kind, const ipam::Metadata& current, ipam::MetadataPatch& patch);
  // Reads the scope, site and VLAN of a prefix. REQUIRES: `fields` has a metadata patch.
  void read_site_and_vlan(const ipam::Network& current, ipam::UpdateNetwork& fields);
};

// Returns the value to store under the metadata key `prefix_length`, so that an address or a range
// keeps its mask when prefixes change. The result is empty if custom fields leave no place for it
// and the network has the same length. `was_stored` says that `current` has a mask under that key.
std::string mask_to_store(int length, const ipam::Network& network, const ipam::Metadata& current,
                          const ipam::MetadataPatch& patch, bool was_stored);

// Reads the fields of a new address, and adds the operation that allocates it. `length` is the
// prefix length that the request gives it.
void allocate(Item& item, const ipam::Network& network, std::optional<int> length,
              ipam::AllocateOptions options);

// submit() calls `translate` for each object of the request, and submits the operations as one
// command. `target` is a command of the type that a request for a single object produces. It is
// needed to check the If-Match header.
using Translate = void(Item&);
api::Body submit(const api::Call& call, Translate* translate, ipam::CommandBody target = {});

}  // namespace netbox
