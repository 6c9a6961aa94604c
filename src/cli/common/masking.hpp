// Removes credentials from errors and warnings, which often end up in the log of a script. This
// code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Replaces each token's secret, invitation and password of a URL with an ellipsis.
std::string without_credentials(std::string_view text);

}  // namespace cli
