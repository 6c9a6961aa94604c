// Reads VLANs and labels, now or in the past. The pages of a list show one revision. Without `at`,
// the networks and counts in a list are current. Pure.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// `Record` is ipam::Vlan or ipam::Label. VLANs are sorted by group and VID, and labels by id.
template <class Record>
Body list_records(const Call& call);
template <class Record>
Body get_record(const Call& call, decltype(Record::id) id, http::Response not_found);

}  // namespace api
