// The changes to VLANs and labels, with their inverses and their old versions for open views.
#include "ipam/index/address_plan.hpp"

namespace ipam {

const Vlan& AddressPlan::add_record(Vlan vlan) {
  journal_.note([id = vlan.id](AddressPlan& plan) { plan.remove_record(id); });
  return catalog_.add(std::move(vlan));
}

void AddressPlan::add_record(const Label& label) {
  journal_.note([id = label.id](AddressPlan& plan) { plan.remove_record(id); });
  catalog_.add(label);
}

Vlan AddressPlan::remove_record(VlanId id) {
  Vlan removed = catalog_.remove(id);
  superseded_->keep(removed);
  if (journal_.is_open()) journal_.note([removed](AddressPlan& plan) { plan.add_record(removed); });
  return removed;
}

Label AddressPlan::remove_record(LabelId id) {
  Label removed = catalog_.remove(id);
  superseded_->keep(removed);
  if (journal_.is_open()) journal_.note([removed](AddressPlan& plan) { plan.add_record(removed); });
  return removed;
}

}  // namespace ipam
