// Keeps two hosts from taking one outside port, and keeps the addresses of a mapping that has ended
// from the next host, whom a forgotten firewall rule would publish. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "ipam/rules/decision.hpp"

namespace ipam {

// An undo restores entries that somebody was once allowed to write.
enum class NatWriter : std::uint8_t { client, undo };

// Judges the entries that `host` did not have in `before`, which is its earlier version, its old
// allocation or nullptr. Stored values thus block no edit and no move. An import only warns of a
// port that is taken.
Checked check_nat(Decision& decision, const Allocation* before, const Allocation& host,
                  NatWriter writer = NatWriter::client);

// Warns that entries of other hosts name the addresses of a new allocation.
void warn_of_taken_outside(Decision& decision, VrfId vrf, const Allocation& taken);

// Vacates both ends of the entries of an allocation that has just ended, unless its host has moved.
// It also warns if the allocation had the outside address of other hosts.
void end_nat(Decision& decision, VrfId vrf, const Allocation& ended, bool has_moved);

// Ends the vacating that end_nat() caused at `time`, because the host is restored.
void resume_nat(Decision& decision, VrfId vrf, const Allocation& restored, TimeMs time);

// Warns if the entries of hosts in a network that has just changed its VRF mean other addresses.
void warn_of_moved_nat(Decision& decision, const Network& network);

// Rewrites nat.vrf for VRFs that get other names, except in the `skipped` allocations.
Checked rename_nat_vrfs(Decision& decision, const std::map<std::string, std::string>& names,
                        const std::set<ObjectId>& skipped = {});

// Moves the warnings about NAT, from the position `first` on, into the report of an import. Those
// about ports go into `overlaps` instead, because a later row may give up its port.
void report_nat_warnings(Decision& decision, std::size_t first, std::size_t row,
                         ImportReport& report, std::vector<RowWarning>& overlaps);
bool has_nat_conflict(const AddressPlan& plan, const Allocation& host);

}  // namespace ipam
