#include "transfer/documents/netbox_nat.hpp"

#include <fmt/format.h>

#include <boost/json/object.hpp>
#include <map>
#include <string>
#include <utility>

#include "transfer/rows/nat_rows.hpp"
#include "transfer/text/json_text.hpp"

namespace transfer {

void convert_nat_references(const NetboxRecords& records, std::vector<Row>& rows,
                            Findings& findings) {
  std::map<std::string, Row*> hosts;  // by their IDs in NetBox
  std::vector<std::pair<Row*, const boost::json::value*>> references;
  for (Row& row : rows) {
    if (!std::holds_alternative<AllocationRow>(row.object)) continue;
    const NetboxRecord& record = records.all().at(row.position - 1);
    if (record.number)
      hosts.emplace(std::to_string(*record.number), &row);
    else if (const auto* const id = find(*record.fields, "id"))
      hosts.emplace(text_of(*id), &row);
    if (const auto* const reference = find(*record.fields, "nat_inside"))
      references.emplace_back(&row, reference);
  }
  for (const auto& [row, reference] : references) {
    auto& outside = std::get<AllocationRow>(row->object);
    const auto* const id = reference->is_object() ? find(reference->get_object(), "id") : reference;
    const auto inside = id != nullptr ? hosts.find(text_of(*id)) : hosts.end();
    if (inside != hosts.end() &&
        add_nat_entry(*inside->second, ipam::nat_netbox_key, {outside.first}, outside.vrf))
      outside.metadata.erase("nat_inside");
    else if (outside.metadata.contains("nat_inside"))
      findings.warn(
          row->position,
          fmt::format("the nat_inside of {} is stored only as text, because {}",
                      ipam::to_string(outside.first),
                      inside == hosts.end() ? "the file lacks the inside address"
                                            : "its inside host cannot take another NAT entry"));
  }
}

}  // namespace transfer
