#include "cli/support/records.hpp"

#include "base/assert.hpp"
#include "base/try.hpp"
#include "cli/lists/id_names.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/placement.hpp"

namespace cli {
namespace {

// Returns a line such as "Label added successfully".
std::string success_message(const RecordLayout& layout, std::string_view verb) {
  std::string text(layout.noun);
  ASSERT(!text.empty());
  if (text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text + " " + std::string(verb) + " successfully";
}

}  // namespace

std::function<std::string(const boost::json::object&)> metadata_field(std::string key) {
  return [key = std::move(key)](const boost::json::object& record) {
    const boost::json::value* const metadata = record.if_contains("metadata");
    return metadata != nullptr && metadata->is_object() ? text_of(metadata->as_object(), key) : "";
  };
}

std::string description_or_name(const boost::json::object& network) {
  const std::string description = text_of(network, "description");
  return description.empty() ? metadata_field("name")(network) : description;
}

CommandResult print_record(Context& context, const ResponseBody& answer, const RecordLayout& layout,
                           std::string_view message) {
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  TRY(auto record, context.client.object(*answer));
  if (context.format == OutputFormat::csv) {
    boost::json::array rows;
    rows.emplace_back(record);
    print_rows(context, layout.columns, rows);
    return base::Ok{};
  }
  message = result_heading(context.arguments, message);
  if (layout.card != nullptr && is_for_terminal(context)) {
    print_card(context, layout.card(context, record), message);
    return base::Ok{};
  }
  if (!message.empty()) context.io.out << message << '\n';
  for (const Column& line : layout.lines.empty() ? layout.columns : layout.lines) {
    const std::string text = line.text(record);
    print_field(context.io, line.title, line.holds_ids ? IdNames(context).names_of(text) : text);
  }
  return base::Ok{};
}

CommandResult add_record(Context& context, const RecordLayout& layout, const RecordPath& collection,
                         boost::json::object body) {
  if (!collection) return base::fail(collection.error());
  body = with_dry_run(context.arguments, std::move(body));
  TRY(const auto response, context.client.post(*collection, body));
  name_new_records(context, response);
  return print_record(context, response, layout, success_message(layout, "added"));
}

CommandResult show_record(Context& context, const RecordLayout& layout, const RecordPath& path) {
  if (!path) return base::fail(path.error());
  Query query;
  add_at(context.arguments, query);
  return print_record(context, context.client.get(*path, query), layout);
}

CommandResult edit_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                          boost::json::object body) {
  if (!path) return base::fail(path.error());
  body = with_dry_run(context.arguments, std::move(body));
  warn_of_missing_keys(context, *path);
  TRY(const auto response, context.client.patch(*path, body));
  name_new_records(context, response);
  return print_record(context, response, layout, success_message(layout, "updated"));
}

CommandResult delete_record(Context& context, const RecordLayout& layout, const RecordPath& path) {
  if (!path) return base::fail(path.error());
  TRY_VOID(context.client.remove(*path, dry_run_query(context.arguments)));
  if (context.format != OutputFormat::table) return base::Ok{};
  if (context.arguments.has("dry-run"))
    context.io.out << "Nothing was changed; the " << layout.noun << " would be deleted\n";
  else
    context.io.out << success_message(layout, "deleted") << '\n';
  return base::Ok{};
}

}  // namespace cli
