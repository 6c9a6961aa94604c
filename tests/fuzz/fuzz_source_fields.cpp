// Reads the input as a custom field of NetBox and of phpIPAM. A definition that is accepted must
// reach the server unchanged.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/assert.hpp"
#include "transfer/documents/source_fields.hpp"
#include "transfer/rows/field_rows.hpp"
#include "transfer/text/json_text.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto value = transfer::parse_document({reinterpret_cast<const char*>(data), size});
  if (!value || !value->is_object()) return 0;
  for (transfer::SourceField source :
       {transfer::netbox_field_of(value->get_object()),
        transfer::phpipam_field_of(value->get_object(), "stage", "network")}) {
    transfer::settle_definition(source);
    if (!source.obstacle.empty()) continue;
    const auto row = transfer::parse_document(transfer::field_row_text(source.field));
    ASSERT(row.has_value());
    const auto read = transfer::read_definition(row->as_object());
    ASSERT(read.has_value() && *read == source.field);
  }
  return 0;
}
