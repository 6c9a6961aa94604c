// The filters of GET /history. Some filters need only the audit entry. The others also need the
// changed object as it was before and after the write. This code does no I/O.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/query.hpp"
#include "api/core/refusable.hpp"
#include "api/filter/filter.hpp"
#include "ipam/model/history.hpp"

namespace api {

// Another allocation of the same host (host_links.hpp).
struct HostLink {
  ipam::AllocationId id;
  bool is_move = false;   // Otherwise, an undo made the link.
  std::string name = {};  // This is its address, unless its versions have expired.
};

// An audit entry, together with the data that has been read about the changed object.
struct HistoryEntry {
  ipam::AuditEntry audit;
  // The id of the changed object, or nullopt if the entry is not about an object.
  std::optional<ipam::ObjectId> id = {};
  // True once `is_known` and `change` have been read from the history.
  bool has_versions = false;
  // True if the history still has the object's versions before and after the write.
  bool is_known = false;
  ipam::ObjectChange change = {};
  // The object's network before and after the write. These are read only if a filter or the
  // response needs them.
  std::optional<ipam::Network> network_before = {}, network_after = {};
  std::optional<HostLink> predecessor = {}, successor = {};  // Only the response needs them.
};

// Returns true if the action changes a network. Alerts name a network without changing it.
inline bool is_network_change(std::string_view action) { return action.starts_with("network_"); }

struct HistoryFilter {
  std::optional<ipam::ObjectId> object;
  bool is_of_host = false;             // `object` is an allocation, and stands for its host.
  std::set<ipam::AllocationId> host;   // resolve_filter() sets this if `is_of_host`.
  std::optional<ipam::Prefix> prefix;  // A single address is stored as a /32 or /128.
  bool with_enclosing = false;         // Changes of the networks around `prefix` match too.
  std::optional<ipam::VrfReference> vrf_reference;
  ipam::VrfId vrf;           // resolve() sets this from `vrf_reference`.
  bool with_shared = false;  // `vrf` excludes only the changes that are known to be of other VRFs.
  std::optional<std::string> actor;
  std::optional<ipam::Revision> revision;
  std::vector<std::string> actions;
  std::vector<std::string> message_texts;  // The spellings of the text to find in messages.
  Filter labels;                           // This has the conditions on the site and the tenant.
  Caller caller;

  // Reads the filters from the query string. On failure, returns the HTTP error response.
  static std::expected<HistoryFilter, http::Response> read(const Query& query,
                                                           const Caller& caller);
  // Looks up the VRF, and fails if it is unknown. Call this before the
  // functions below.
  Refusable<> resolve(const ipam::StateMachine& state);

  bool is_of_network() const { return object && object->kind == ipam::ObjectKind::network; }
  bool is_about_object(const HistoryEntry& entry) const;
  bool is_in_vrf(const HistoryEntry& entry) const;
  // Returns false if the audit entry alone shows that the change does not match.
  bool may_match(const HistoryEntry& entry) const;
  // Returns true if matches() depends on the versions of some objects.
  bool depends_on_place() const;
  // Returns true if matches() depends on the versions of the entry's object.
  bool needs_versions(const HistoryEntry& entry) const;
  // REQUIRES: may_match(entry), and the entry has its versions if they are needed.
  bool matches(const HistoryEntry& entry) const;
};

}  // namespace api
