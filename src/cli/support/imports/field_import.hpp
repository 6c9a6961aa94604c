// Decides which custom fields of NetBox or phpIPAM are imported, and reports what became of them.
// A definition can make the server refuse the writes of existing clients. Definitions therefore
// arrive as optional, and without --custom-fields only if there are no networks yet.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cli/commands.hpp"
#include "cli/support/imports/import_source.hpp"

namespace cli {

struct StoredFields {
  std::vector<std::pair<std::string, ipam::CustomField>> by_id = {};
};
std::expected<StoredFields, CommandError> read_stored_fields(Client& client);
// Returns whether an object that the client may see has a value under this metadata key.
std::expected<bool, CommandError> is_metadata_key_in_use(const Client& client,
                                                         const std::string& key);

class FieldImport {
 public:
  // `context` and `findings` must outlive this object.
  FieldImport(Context& context, std::vector<transfer::SourceField> fields,
              transfer::Findings& findings)
      : context_(context), fields_(std::move(fields)), findings_(findings) {}

  // Call this first. The definition of a secret field would make the next run store its values.
  void leave_out_secrets();
  // Returns the rows that must precede all others.
  std::expected<std::vector<transfer::Row>, CommandError> choose_rows();
  // The reader omits NetBox's status "active", which is a value once the status is a field.
  // REQUIRES: choose_rows() has succeeded.
  void mark_active_addresses(std::vector<transfer::Row>& rows) const;
  // Follows the import. It counts the fields, and says how to make the required ones required.
  SourceList report();

 private:
  void warn_of_losses();
  void warn_of_misfits(const std::string& id, const std::string& key);
  void warn(std::string text) { findings_.add_warning({0, std::move(text)}); }

  Context& context_;
  std::vector<transfer::SourceField> fields_;
  transfer::Findings& findings_;
  bool has_rows_ = false;
  bool stores_active_ = false;
};

}  // namespace cli
