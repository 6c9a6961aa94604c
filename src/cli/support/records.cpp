#include "cli/support/records.hpp"

#include "cli/support/allocation_options.hpp"

namespace cli {

base::Result<boost::json::object, CommandError> record_body(const Arguments& arguments,
                                                            bool edits) {
  boost::json::object body;
  for (const char* option : {"name", "slug", "status", "description"})
    if (const auto text = arguments.get(option)) body[option] = *text;
  if (const auto tags = arguments.get("tags")) body["tags"] = json_list(*tags);
  if (const auto pairs = arguments.get("metadata")) {
    auto metadata = read_metadata(*pairs, edits);
    if (!metadata) return base::fail(metadata.error());
    body["metadata"] = *std::move(metadata);
  }
  if (arguments.has("dry-run")) body["dry_run"] = true;
  return body;
}

std::function<std::string(const boost::json::object&)> metadata_field(std::string key) {
  return [key = std::move(key)](const boost::json::object& record) {
    const boost::json::value* const metadata = record.if_contains("metadata");
    return metadata != nullptr && metadata->is_object() ? text_of(metadata->as_object(), key) : "";
  };
}

CommandResult print_record(Context& context, const ResponseBody& answer,
                           const std::vector<Column>& columns, std::string_view message) {
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  auto record = context.client.object(*answer);
  if (!record) return base::fail(record.error());
  if (context.format == OutputFormat::csv) {
    boost::json::array rows;
    rows.emplace_back(*record);
    print_rows(context, columns, rows);
    return base::Ok{};
  }
  if (context.arguments.has("dry-run")) message = "Nothing was changed; the result would be:";
  if (!message.empty()) context.io.out << message << '\n';
  for (const Column& column : columns) print_field(context.io, column.title, column.text(*record));
  return base::Ok{};
}

}  // namespace cli
