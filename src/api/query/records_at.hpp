// Reads a VRF or the reservations of a network as they were at a revision or a time. This code does
// no I/O.
#pragma once

#include <memory>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"
#include "api/query/reader_at.hpp"

namespace api {

std::shared_ptr<ListReader> read_vrf_at(Moment moment, Caller caller, ipam::VrfReference vrf);

// The list is sorted by address.
std::shared_ptr<ListReader> list_reservations_at(Moment moment, Caller caller,
                                                 ipam::NetworkId network, Filter filter);
std::shared_ptr<ListReader> read_reservation_at(Moment moment, Caller caller,
                                                ipam::NetworkId network, ipam::ReservationId id,
                                                http::Response not_found);

// Returns the error response for a read at a revision before `oldest`. `oldest` is the revision at
// which the history of reservations, VLANs or labels begins. Each reader must check this limit
// itself, because ReaderAt does not.
http::Response history_begins_later(std::string_view plural, ipam::Revision oldest);

}  // namespace api
