// Masks the values of secret columns in an import's report. web/import/secrets.js does the same for
// the web UI, and both are tested with tests/data/secret-columns.json. This code does no I/O.
#pragma once

#include <boost/json/object.hpp>

#include "transfer/tables/secret_columns.hpp"

namespace cli {

// `report` has the members of the response to POST /import, or some of them.
void mask_import_report(boost::json::object& report, const transfer::SecretMask& secrets);

}  // namespace cli
