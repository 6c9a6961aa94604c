// Reads the records of the CatalogKinds, now or in the past. The pages of a list show one revision.
// Without `at`, the networks and counts in a list are current. Pure.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// REQUIRES: the kind is one of the CatalogKinds. VLANs are sorted by group and VID, others by id.
Body list_records_of(const Call& call, ipam::ObjectKind kind);
Body get_record(const Call& call, const ipam::ObjectId& id, const http::Response& not_found);

// This is the handler of a list.
template <ipam::CatalogRecord Record>
Body list_records(const Call& call) {
  return list_records_of(call, ipam::object_kind<Record>());
}

}  // namespace api
