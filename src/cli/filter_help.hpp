// The text of `ipam help filters`. This code does no I/O. See common/help_text.hpp for `width`.
#pragma once

#include <cstddef>
#include <string>

namespace cli {

std::string filter_help(std::size_t width);

}  // namespace cli
