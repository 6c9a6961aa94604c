// Keeps gateways out of automatic allocation. A network withholds only its own gateway, so any
// other gateway in it gets a reservation. Decisions note the ranges that they change, and
// Decision::finish_operation() looks at the result. This code does no I/O.
#pragma once

#include "ipam/model/addresses/gateway_marks.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// Notes that the network appears, disappears, moves or gets another gateway.
void note_place(Decision& decision, const Network& network);
// Notes that the reservation is deleted, or becomes `after`.
void note_place(Decision& decision, const Reservation& reservation, const Reservation* after);
// Notes that the network disappears while its hosts go on using its gateway.
void note_former_gateway(Decision& decision, const Network& network);
// Notes that the reservation goes away with the network `leaving`. Returns true if it stands for
// the gateway of a larger network, which the hosts outside still use.
bool note_foreign_gateway(Decision& decision, const Reservation& reservation,
                          const Network& leaving);
// Does the same for all reservations of a network and its subnets, which leave their VRF.
void note_foreign_gateways(Decision& decision, const Network& leaving);
// Notes that an undo removes the reservation as a side effect. A later write may rely on it.
void note_undone_gateway(Decision& decision, const Reservation& reservation);

// Reserves the unprotected gateways in the noted ranges, or warns if it cannot.
void keep_gateways(Decision& decision);

// Returns true if the address is the gateway of a network that contains `prefix`.
bool is_gateway_around(const AddressPlan& plan, VrfId vrf, const Prefix& prefix,
                       const Address& address);

// Warns if the gateway that the network has just given up still has such a reservation.
void warn_of_leftover_gateway(Decision& decision, const Network& before);

// Returns true for a reservation that keep_gateways() made. Like a gateway, it obstructs neither a
// request for its address nor another reservation.
bool stands_for_gateway(const Decision& decision, const Reservation& reservation);
// Deletes such reservations from the range that `wanted` is about to get.
// REQUIRES: the range has no other reservations.
void replace_gateway_reservations(Decision& decision, const Reservation& wanted);

}  // namespace ipam
