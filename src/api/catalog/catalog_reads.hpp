// Reads catalog records (ipam::CatalogKinds), such as VLANs and labels, at the current or an
// earlier revision. All pages of a list are read at the same revision. Without the parameter `at`,
// the networks and counts shown with the records are the current ones. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// Lists the records of one kind. VLANs are sorted by group and VID, and labels by id.
// REQUIRES: the kind is one of these two.
Body list_records_of(const Call& call, ipam::ObjectKind kind);
Body get_record(const Call& call, const ipam::ObjectId& id, const http::Response& not_found);

// The route handler that lists the records of one kind.
template <ipam::CatalogRecord Record>
Body list_records(const Call& call) {
  return list_records_of(call, ipam::object_kind<Record>());
}

}  // namespace api
