// The actions that read one object, or the reservations of a network, at a revision or a time. This
// code does no I/O.
#pragma once

#include "api/core/handlers.hpp"
#include "api/filter/filter.hpp"
#include "api/query/point_in_time.hpp"

namespace api {

Body read_vrf_at(const Call& call, Moment moment, const ipam::VrfReference& vrf);
Body read_network_at(const Call& call, Moment moment, ipam::NetworkId id);
// `expands` adds the network (expansion.hpp).
Body read_allocation_at(const Call& call, Moment moment, ipam::AllocationId id, bool expands);
Body read_reservation_at(const Call& call, Moment moment, ipam::NetworkId network,
                         ipam::ReservationId id, const http::Response& not_found);
// The list is sorted by address.
Body list_reservations_at(const Call& call, Moment moment, ipam::NetworkId network,
                          const Filter& filter);

}  // namespace api
