// The filters of GET /history. Some look only at an audit entry, and the others need the versions
// of its object before and after the write. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/query.hpp"
#include "api/filter/filter.hpp"
#include "ipam/model/history.hpp"

namespace api {

// An audit entry with what has been read about its object so far.
struct HistoryEntry {
  ipam::AuditEntry audit;
  std::optional<ipam::ObjectId> id = {};  // It is set if the entry is about an object.
  bool has_versions = false;              // The following members have been read.
  bool is_known = false;                  // The history still has both versions.
  ipam::ObjectChange change = {};
  // The networks of the two versions. They are read only if a filter or the response needs them.
  std::optional<ipam::Network> network_before = {}, network_after = {};
};

struct HistoryFilter {
  std::optional<ipam::ObjectId> object;
  std::optional<ipam::Prefix> prefix;  // An address is a prefix of full length.
  std::optional<ipam::VrfReference> vrf_reference;
  ipam::VrfId vrf;  // resolve() sets it.
  std::optional<std::string> actor;
  std::optional<ipam::Revision> revision;
  std::vector<std::string> actions;
  std::string message_text;  // Its case is folded.
  Filter labels;             // This has the conditions on the site and the tenant.
  Caller caller;

  // The error is the response.
  static base::Result<HistoryFilter, http::Response> read(const Query& query, const Caller& caller);
  // Must be called before the other functions. It returns a response if the VRF is unknown.
  std::optional<http::Response> resolve(const ipam::StateMachine& state);

  bool is_of_network() const { return object && object->kind == ipam::ObjectKind::network; }
  // Returns false if the audit entry is enough to exclude the change.
  bool may_match(const HistoryEntry& entry) const;
  // Returns true if matches() depends on the versions of the entry's object.
  bool needs_versions(const HistoryEntry& entry) const;
  // REQUIRES: may_match(entry), and the entry has its versions if they are needed.
  bool matches(const HistoryEntry& entry) const;
};

}  // namespace api
