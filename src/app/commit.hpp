// Names the commit from which this binary was built, for `ipam version`.
#pragma once

#include <string_view>

namespace server {

// An abbreviated Git hash, or an empty string if the commit is not known.
std::string_view source_commit();

}  // namespace server
