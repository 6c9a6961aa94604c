// Reads the errors and warnings of released servers, which send fewer members. No other decision
// of a client may depend on their wording. This code does no I/O.
#pragma once

#include <string_view>

#include "client/problem.hpp"
#include "ipam/model/imports/warning_kind.hpp"

namespace client {

// Derives the missing members from the problem's detail. Releases up to 1.3.0 need this.
void add_members_from_text(Problem& problem);

// Derives the kind of an import's warning, which command versions up to 8 do not report.
ipam::WarningKind warning_kind_in_text(std::string_view detail);

}  // namespace client
