// Turns NetBox's `nat_inside` into the NAT entries of inside hosts. This code does no I/O.
#pragma once

#include <vector>

#include "transfer/documents/netbox_records.hpp"
#include "transfer/rows/findings.hpp"
#include "transfer/rows/row.hpp"

namespace transfer {

// A reference that cannot be converted stays a text in the metadata of its outside address.
void convert_nat_references(const NetboxRecords& records, std::vector<Row>& rows,
                            Findings& findings);

}  // namespace transfer
