#include "api/export/export_rows.hpp"

#include <utility>

#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/imports/export_stamp.hpp"

namespace api {

namespace {

std::string vrf_name_in_row(const ipam::Vrf& vrf) {
  return vrf.id == ipam::vrf_default ? "" : vrf.name;
}

}  // namespace

transfer::NetworkRow export_row(const ipam::Vrf& vrf, const ipam::Network& network) {
  transfer::NetworkRow row;
  row.vrf = vrf_name_in_row(vrf);
  row.prefix = network.prefix;
  row.description = network.description;
  row.tags = network.tags;
  row.quarantine_seconds = network.quarantine_seconds;
  row.revision = to_string(ipam::export_stamp_of(network));
  if (!network.extras) return row;
  const ipam::NetworkExtras& extras = *network.extras;
  if (extras.status != ipam::NetworkStatus::active) row.status = to_string(extras.status);
  if (extras.strategy != ipam::Strategy::first) row.strategy = to_string(extras.strategy);
  row.gateway = extras.gateway;
  row.threshold_percent = extras.threshold_percent;
  row.metadata = extras.metadata;
  row.is_pool = extras.is_pool;
  row.comments = extras.comments;
  return row;
}

transfer::ReservationRow export_row(const ipam::Vrf& vrf, const ipam::Reservation& reservation) {
  return {vrf_name_in_row(vrf), reservation.first, reservation.last,
          reservation.reason, reservation.tags,  reservation.metadata,
          to_string(ipam::export_stamp_of(reservation))};
}

transfer::AllocationRow export_row(const ipam::Vrf& vrf, const ipam::Network& network,
                                   const ipam::Allocation& allocation) {
  transfer::AllocationRow row;
  row.vrf = vrf_name_in_row(vrf);
  row.first = allocation.first;
  row.last = allocation.last;
  row.network = network.prefix;
  row.has_network = true;
  row.hostname = allocation.hostname;
  row.description = allocation.description;
  row.tags = allocation.tags;
  row.expires_at = allocation.expires_at;
  row.revision = to_string(ipam::export_stamp_of(allocation));
  if (allocation.extras) static_cast<ipam::AllocationExtras&>(row) = *allocation.extras;
  return row;
}

transfer::VlanRow export_row(const ipam::Vlan& vlan) {
  transfer::VlanRow row{vlan.group, vlan.vid, vlan.name, {}, vlan.description, vlan.tags,
                        vlan.metadata};
  if (vlan.status != ipam::VlanStatus::active) row.status = vlan.status;
  row.is_name_inherited = ipam::has_inherited_name(vlan);
  row.revision = to_string(ipam::export_stamp_of(vlan));
  return row;
}

transfer::LabelRow export_row(const ipam::Label& label) {
  return {label.kind, label.name, label.slug, label.description, label.metadata};
}

void ExportFile::add_column(const ipam::CustomField& field) {
  const auto add = [&](auto& writer) {
    if constexpr (requires { writer.table(); }) writer.table().add_field(field);
    if constexpr (requires { writer.add_field(field); }) writer.add_field(field);
  };
  std::visit(add, writer_);
}

void ExportFile::write(std::string& out, const transfer::Object& object) {
  const auto add_catalog_columns = [](auto& writer) {
    if constexpr (requires { writer.table(); }) writer.table().add_catalog();
  };
  if (!has_begun_ && transfer::is_catalog_row(object)) std::visit(add_catalog_columns, writer_);
  begin(out);
  const auto write_row = [&](auto& writer) {
    if constexpr (requires { writer.write(out, object); }) writer.write(out, object);
  };
  std::visit(write_row, writer_);
}

void ExportFile::enter(const ipam::PinnedView& plan, const ipam::Network& network) {
  if (!std::holds_alternative<transfer::ZoneWriter>(writer_)) return;
  dns_settings_ = {};
  for (const auto* one = &network; one != nullptr; one = plan.parent_of(one->vrf, one->prefix))
    dns_settings_.inherit(transfer::dns_settings_of(ipam::metadata_of(*one)));
}

void ExportFile::enter(const ipam::StateMachine& plan, const ipam::Network& network) {
  if (std::holds_alternative<transfer::ZoneWriter>(writer_)) enter(ipam::PinnedView(plan), network);
}

void ExportFile::write(std::string& out, const ipam::Vrf& vrf, const ipam::Network& network,
                       const ipam::Allocation& allocation) {
  if (auto* const zone = std::get_if<transfer::ZoneWriter>(&writer_)) {
    if (allocation.hostname.empty()) return;
    begin(out);
    const transfer::dns::Host host = zone->host_of(allocation, network.prefix, dns_settings_);
    return zone->needs_survey() ? zone->survey(host) : zone->write(out, host, allocation.hostname);
  }
  if (auto* const inventory = std::get_if<transfer::AnsibleWriter>(&writer_)) {
    begin(out);
    return inventory->write(out, network, allocation);
  }
  write(out, export_row(vrf, network, allocation));
}

bool ExportFile::end(std::string& out) {
  const auto* const zone = std::get_if<transfer::ZoneWriter>(&writer_);
  is_between_passes_ = zone != nullptr && zone->needs_survey();
  if (is_between_passes_) return false;
  begin(out);
  const auto end_file = [&out](auto& writer) {
    if constexpr (requires { writer.end(out); }) writer.end(out);
  };
  std::visit(end_file, writer_);
  return true;
}

bool ExportFile::prepare(std::size_t steps_max) {
  if (!is_between_passes_) return true;
  is_between_passes_ = !std::get<transfer::ZoneWriter>(writer_).decide(steps_max);
  return !is_between_passes_;
}

std::size_t ExportFile::piece_size(const std::string& out) const {
  const auto* const book = std::get_if<transfer::workbook::XlsxWriter>(&writer_);
  return book != nullptr ? book->unflushed_bytes() : out.size();
}

void ExportFile::end_piece(std::string& out) {
  auto* const book = std::get_if<transfer::workbook::XlsxWriter>(&writer_);
  if (book != nullptr && has_begun_) book->flush(out);
}

void ExportFile::begin(std::string& out) {
  if (!std::exchange(has_begun_, true))
    std::visit([&](auto& writer) { writer.begin(out); }, writer_);
}

}  // namespace api
