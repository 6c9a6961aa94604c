// Names the third-party code in this binary, for `ipam version --verbose`.
#pragma once

#include <string_view>

namespace server {

// One line for each library, with its name and the version that the binary was built with.
std::string_view linked_libraries();

}  // namespace server
