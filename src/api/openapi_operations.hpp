// The parts of /openapi.json that name routes and describe them as operations of a transaction.
// Both follow from the route table. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "api/core/route_table.hpp"
#include "api/openapi_records.hpp"

namespace api {

// Returns a name for a client's method, such as "releaseAllocation". It is unique in the table.
std::string readable_name(const Route& route);

// Returns a schema for each operation, and the unions TransactionOperation and TransactionResult.
std::vector<RecordSchema> operation_schemas();

}  // namespace api
