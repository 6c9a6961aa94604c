// Keeps an imported row from overruling what happened after its file was written, and says why
// it has kept a value. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ipam/rules/decision.hpp"

namespace ipam {

enum class RowAge : std::uint8_t {
  stated,   // A person wrote the row.
  unknown,  // It comes from another program, another database or an export without stamps.
  current,  // Its object has not changed since the export, so a person made any difference.
  renewed,  // Only the expiry has changed since the export.
  changed,
  gone,  // Its object has ended, moved or been replaced.
};

// `held` describes the object that is now at the row's addresses.
RowAge age_of_row(const AddressPlan& plan, const RowTerms& terms,
                  const std::optional<ExportStamp>& held);

// Applies the rules to one row, and adds its warnings to the report.
class RowGuard {
 public:
  RowGuard(Decision& decision, ImportReport& report, std::size_t row, RowAge age)
      : decision_(decision), report_(report), row_(static_cast<std::uint32_t>(row)), age_(age) {}

  bool is_outdated() const { return age_ == RowAge::changed || age_ == RowAge::gone; }
  // REQUIRES: is_outdated().
  void warn_outdated(const CommandBody& row, bool is_skipped, bool is_edited = true);
  // Returns the cells that the row must leave as they are in `held`, and warns of lost edits.
  // Returns nullopt, and counts the row, if no other cell differs. REQUIRES: terms.seen.
  std::optional<Cells> merge(const PlanObject& held, const CommandBody& row, const RowTerms& terms);
  // Decides the update without the changes that the row must not make, and counts the row.
  Outcome update(CommandBody command);
  // Removes the row's warnings, because it is refused.
  void withdraw_warnings() { report_.warnings.resize(first_warning_); }

  // These three report what a row has left behind. `before` is its host before the update.
  void review_created(const CommandBody& row, const RowTerms& terms);
  void review_updated(const Allocation& before, const Allocate& row, const RowTerms& terms);
  // It also reserves the row's gateway. With `names_cells`, it warns of every difference.
  void review_skipped(const PlanObject& held, const CommandBody& row, const RowTerms& terms,
                      bool names_cells);

 private:
  void warn(RowConcern concern, std::string detail, std::string kept_field = {});
  void warn_of_short_lease(const Allocation& held, const Allocate& row, const RowTerms& terms,
                           bool is_other_host);
  // Returns false if nothing of the row may be applied.
  bool limit(UpdateAllocation& command);
  // Returns the row's gateway if the network keeps another one.
  std::optional<Address> limit(UpdateNetwork& command);
  void limit(UpdateReservation& command);
  // Warns that the row would end this protection. Returns true if the field must stay as it is.
  // RowReview reports a protection that is removed and not only replaced.
  bool keeps(const std::string& field, const std::string& protection, bool is_removed = false);
  void reserve_router(NetworkId id, const Address& router);

  Decision& decision_;
  ImportReport& report_;
  std::uint32_t row_;
  RowAge age_;
  std::size_t first_warning_ = report_.warnings.size();
};

}  // namespace ipam
