// Turns the file of POST /import into one command. This code does no I/O.
#pragma once

#include <memory>

#include "api/core/action.hpp"
#include "api/import/import_report.hpp"

namespace api {

Write import_write(std::shared_ptr<ImportedFile> file, const Caller& caller);

}  // namespace api
