#include "cli/support/imports/field_import.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/shell_quoting.hpp"
#include "base/try.hpp"
#include "client/json.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/field_rows.hpp"
#include "transfer/rows/secret_values.hpp"

namespace cli {
namespace {

constexpr const char* field_list_name = "custom fields";

// Returns the stored field that has the type, kinds and choices of `wanted`, or nullptr.
const std::pair<std::string, ipam::CustomField>* arrived_field(const StoredFields& stored,
                                                               const ipam::CustomField& wanted) {
  for (const auto& entry : stored.by_id) {
    const ipam::CustomField& held = entry.second;
    const auto has_kind = [&held](const std::string& kind) {
      return std::ranges::contains(held.kinds, kind);
    };
    const auto has_choice = [&held](const std::string& choice) {
      return ipam::normalized_value(held, choice).has_value();
    };
    if (held.key == wanted.key && held.type == wanted.type &&
        std::ranges::all_of(wanted.kinds, has_kind) &&
        std::ranges::all_of(wanted.choices, has_choice))
      return &entry;
  }
  return nullptr;
}

}  // namespace

std::expected<StoredFields, CommandError> read_stored_fields(Client& client) {
  TRY(const auto body, client.get("/custom-fields"));
  TRY(const auto list, client.list(body));
  StoredFields stored;
  for (const boost::json::value& one : list)
    if (auto field = transfer::read_definition(one.as_object()))
      stored.by_id.emplace_back(client::text_of(one.as_object(), "id"), *std::move(field));
  return stored;
}

std::expected<bool, CommandError> is_metadata_key_in_use(const Client& client,
                                                         const std::string& key) {
  // A filter cannot name such a key.
  if (key.size() > ipam::metadata_key_bytes_max || key.find_first_of("\"\\\n\r\t") != key.npos)
    return false;
  const Query query = {{"filter", fmt::format(R"("metadata.{}"!="")", key)}, {"limit", "1"}};
  // The server warns of a filter whose key is unused. A copy of the client keeps that to itself.
  Client quiet = client;
  TRY(const auto search, quiet.get("/search", query));
  TRY(const auto found, quiet.object(search));
  const boost::json::value* const results = found.if_contains("results");
  if (results == nullptr || !results->is_array()) return std::unexpected(quiet.not_ipam());
  if (!results->get_array().empty()) return true;
  TRY(const auto body, quiet.get("/labels", query));
  TRY(const auto labels, quiet.list(body));
  return !labels.empty();
}

void FieldImport::leave_out_secrets() {
  findings_.set_source(field_list_name);
  for (transfer::SourceField& source : fields_) {
    if (source.field.kinds.empty()) continue;
    // A field such as "snmp" is secret only if its default or one of its values was.
    const auto is_secret_column = [&source](const transfer::ColumnUse& column) {
      return column.is_secret && column.header == source.name;
    };
    using enum transfer::ValueKind;
    const bool has_secrets = transfer::kind_of_value(source.field.default_value) >= other ||
                             std::ranges::any_of(findings_.columns(), is_secret_column);
    auto key = transfer::key_unless_secret(source.name, source.field.key, findings_,
                                           has_secrets ? other : setting);
    source.is_left_out = !key;
    if (key) source.field.key = *std::move(key);
  }
  for (const transfer::ColumnUse& mapping : findings_.unused_corrections())
    findings_.refuse(0, fmt::format("the source has no secret field {:?}, and --column applies "
                                    "only to those",
                                    mapping.header));
}

std::expected<std::vector<transfer::Row>, CommandError> FieldImport::choose_rows() {
  TRY(const auto stored, read_stored_fields(context_.client));
  TRY(const auto networks, context_.client.get_first("/networks", {}, 1));
  std::vector<transfer::Row> rows;
  std::vector<std::string> missing;
  std::map<std::string, std::size_t> counts;  // by kind
  const auto is_full = [&counts](const std::string& kind) {
    return counts[kind] == ipam::custom_fields_per_kind_max;
  };
  for (transfer::SourceField& source : fields_) {
    if (source.is_left_out) continue;
    transfer::settle_definition(source);
    if (source.obstacle.empty() && std::ranges::any_of(source.field.kinds, is_full))
      source.obstacle = fmt::format("a kind of object can have at most {} fields",
                                    ipam::custom_fields_per_kind_max);
    if (!source.obstacle.empty()) continue;
    for (const std::string& kind : source.field.kinds) ++counts[kind];
    if (arrived_field(stored, source.field) == nullptr) missing.push_back(source.field.key);
    transfer::FieldRow row{source.field};
    row.field.is_required = false;
    rows.push_back({rows.size() + 1, std::move(row), {}, field_list_name});
  }
  has_rows_ = context_.arguments.has("custom-fields") ||
              client::parse_or_null(networks) == boost::json::array();
  for (const transfer::SourceField& source : fields_) {
    if (!source.is_status || source.field.key != "status") continue;
    ipam::CustomField least = source.field;
    least.choices = {"active"};
    stores_active_ = has_rows_ || arrived_field(stored, least) != nullptr;
  }
  if (has_rows_) {
    findings_.set_source(field_list_name);  // A report can sort only the sources that it knows.
    warn_of_losses();
    return rows;
  }
  if (!missing.empty())
    warn(fmt::format("the source's definitions of the fields {:?} are not imported, because ipam "
                     "already has networks, and its clients may write other values. To import "
                     "them, run the command again with --custom-fields",
                     fmt::join(missing, ", ")));
  return std::vector<transfer::Row>();
}

void FieldImport::mark_active_addresses(std::vector<transfer::Row>& rows) const {
  if (!stores_active_) return;
  for (transfer::Row& row : rows) {
    auto* const address = std::get_if<transfer::AllocationRow>(&row.object);
    if (address != nullptr && address->metadata.size() < ipam::metadata_entries_max)
      address->metadata.emplace("status", "active");
  }
}

void FieldImport::warn_of_losses() {
  std::map<std::string, std::vector<std::string>> keys_by_obstacle;
  std::vector<std::string> as_text;
  for (const transfer::SourceField& source : fields_) {
    if (source.is_left_out) continue;
    if (!source.obstacle.empty())
      keys_by_obstacle[source.obstacle].push_back(source.field.key);
    else if (!source.other_type.empty())
      as_text.push_back(fmt::format("{:?} ({})", source.field.key, source.other_type));
  }
  for (const auto& [obstacle, keys] : keys_by_obstacle)
    warn(fmt::format("no custom field is defined for {:?}, because {}", fmt::join(keys, ", "),
                     obstacle));
  if (!as_text.empty())
    warn(fmt::format("these fields become optional text, because ipam lacks their types: {}",
                     fmt::join(as_text, ", ")));
}

// Objects that were there before a definition keep their values, and no row warns of them.
void FieldImport::warn_of_misfits(const std::string& id, const std::string& key) {
  const auto body = context_.client.get_after_work("/custom-fields/" + id + "/invalid");
  const auto misfits = body ? context_.client.object(*body) : std::unexpected(body.error());
  if (!misfits)
    warn(fmt::format("the values of the field {:?} could not be checked: {}", key,
                     misfits.error().message));
  else if (const std::string total = client::text_of(*misfits, "total"); total != "0")
    warn(fmt::format("the field {:?} does not fit {} of the objects; `ipam search {}` lists them",
                     key, total, base::shell_word(client::text_of(*misfits, "filter"))));
}

SourceList FieldImport::report() {
  SourceList list{field_list_name};
  const auto stored = read_stored_fields(context_.client);
  if (!stored) {
    warn("the imported custom fields could not be checked: " + stored.error().message);
    return list;
  }
  const bool would_arrive = has_rows_ && context_.arguments.has("dry-run");
  std::vector<std::string> commands, exact;
  for (const transfer::SourceField& source : fields_) {
    const auto* const held = arrived_field(*stored, source.field);
    if (held != nullptr && context_.arguments.has("custom-fields"))
      warn_of_misfits(held->first, source.field.key);
    if (source.is_status) continue;
    ++list.count;
    if (source.is_left_out) {
      ++list.left_out;
      continue;
    }
    const bool is_coming = held == nullptr && would_arrive && source.obstacle.empty();
    const bool has_flag = held != nullptr && (held->second.is_loose || held->second.is_multiple);
    if ((source.field.is_loose || source.field.is_multiple) && !is_coming && !has_flag)
      exact.push_back(source.field.key);
    if (!source.obstacle.empty() || (held == nullptr && !would_arrive)) {
      ++list.left_out;
    } else if (held != nullptr && source.field.is_required && !held->second.is_required) {
      const std::string& key = source.field.key;
      const auto has_key = [&key](const auto& entry) { return entry.second.key == key; };
      const bool needs_id = std::ranges::count_if(stored->by_id, has_key) > 1 || key[0] == '-';
      commands.push_back(
          fmt::format("`ipam field edit {} --required`",
                      base::shell_word(needs_id ? held->first : key)));
    }
  }
  if (!exact.empty())
    warn(fmt::format("unlike in NetBox, the filter cf_NAME matches only the complete value of "
                     "{:?}. To find a part, use cf_NAME__ic", fmt::join(exact, ", ")));
  if (!commands.empty())
    warn(fmt::format("the source's required fields are optional here. When all clients supply "
                     "their values, run {}", fmt::join(commands, ", ")));
  return list;
}

}  // namespace cli
