// Reads a VRF or the reservations of a network as they were at a revision or a time. Pure.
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

// ReaderAt leaves it to the reader to check that the history of reservations, VLANs and labels
// reaches its revision. This is the response if that history begins at the later revision `oldest`.
http::Response history_begins_later(std::string_view plural, ipam::Revision oldest);

}  // namespace api
