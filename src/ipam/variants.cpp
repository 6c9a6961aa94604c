// Compiles the members of the model's large variants.
#include "base/large_variant_members.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/history.hpp"
#include "ipam/model/plan_object.hpp"

namespace base {

template class LargeVariant<ipam::Change::Plain>;
template class LargeVariant<ipam::CommandBody::Plain>;
template class LargeVariant<ipam::HistoryAnswer::Plain>;
template class LargeVariant<ipam::HistoryQuery::Plain>;
template class LargeVariant<ipam::Outcome::Plain>;
template class LargeVariant<ipam::PlanObject::Plain>;

template bool operator==(const ipam::Change&, const ipam::Change&);
template bool operator==(const ipam::CommandBody&, const ipam::CommandBody&);
template bool operator==(const ipam::Outcome&, const ipam::Outcome&);
template bool operator==(const ipam::PlanObject&, const ipam::PlanObject&);

}  // namespace base
