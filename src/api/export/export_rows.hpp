// Converts objects of the address plan to the rows of an export, and writes those rows. This code
// does no I/O.
#pragma once

#include <string>
#include <utility>
#include <variant>

#include "ipam/pinned_view.hpp"
#include "transfer/export/ansible_inventory.hpp"
#include "transfer/export/writer.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/workbook/xlsx_writer.hpp"

namespace api {

transfer::NetworkRow export_row(const ipam::Vrf& vrf, const ipam::Network& network);
transfer::ReservationRow export_row(const ipam::Vrf& vrf, const ipam::Reservation& reservation);
transfer::AllocationRow export_row(const ipam::Vrf& vrf, const ipam::Network& network,
                                   const ipam::Allocation& allocation);
transfer::VlanRow export_row(const ipam::Vlan& vlan);
transfer::LabelRow export_row(const ipam::Label& label);

// Writes rows in one of the export formats. The header is written together with the first row,
// because that row shows whether the table needs columns for VLANs and labels.
class ExportFile {
 public:
  using AnyWriter = std::variant<transfer::Writer, transfer::ZoneWriter, transfer::AnsibleWriter,
                                 transfer::workbook::XlsxWriter>;
  explicit ExportFile(AnyWriter writer) : writer_(std::move(writer)) {}

  // Gives the field a column in a table, or a variable in an inventory.
  // REQUIRES: no row has been written.
  void add_column(const ipam::CustomField& field);
  // REQUIRES: VLANs and labels precede all other rows.
  void write(std::string& out, const transfer::Object& object);
  // Must precede the allocations of a network.
  void enter(const ipam::PinnedView& plan, const ipam::Network& network);
  void enter(const ipam::StateMachine& plan, const ipam::Network& network);
  void write(std::string& out, const ipam::Vrf& vrf, const ipam::Network& network,
             const ipam::Allocation& allocation);
  // Follows the last row. If the file is not complete, the caller passes all networks and
  // allocations again, as soon as prepare() returns true.
  [[nodiscard]] bool end(std::string& out);
  // Does a part of the work between two passes. Returns true if the file is ready for rows.
  bool prepare(std::size_t steps_max);

  // Returns the size of the current piece of the response before compression. The caller uses it to
  // limit the work per piece.
  std::size_t piece_size(const std::string& out) const;
  // Completes a piece that is not the last one.
  void end_piece(std::string& out);

 private:
  void begin(std::string& out);

  AnyWriter writer_;
  bool has_begun_ = false;
  bool is_between_passes_ = false;
  transfer::dns::Settings dns_settings_;  // Those that the hosts of the entered network inherit.
};

}  // namespace api
