// Compiles the members of the variant of rows.
#include "transfer/rows/row.hpp"

#include "base/large_variant_members.hpp"

namespace base {

template class LargeVariant<transfer::Object::Plain>;
template bool operator==(const transfer::Object&, const transfer::Object&);

}  // namespace base
