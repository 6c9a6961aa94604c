#include "cli/support/records.hpp"

#include "base/assert.hpp"
#include "base/try.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/metadata_option.hpp"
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

std::expected<View, CommandError> record_view(Context& context, const ResponseBody& answer,
                                              const RecordLayout& layout,
                                              std::string_view message) {
  if (!answer) return std::unexpected(answer.error());
  TRY(const auto record, context.client.object(*answer));
  return View{
      .message = std::string(result_heading(context.arguments, message)),
      .json = *answer,
      .csv = render_csv_record(layout.columns, record),
      .piped = layout.piped ? layout.piped(record) : piped::lines(layout.columns, record),
      .for_people = [&context, card = layout.card, record] { return card(context, record); }};
}

CommandResult print_record(Context& context, const ResponseBody& answer, const RecordLayout& layout,
                           std::string_view message) {
  TRY(const View view, record_view(context, answer, layout, message));
  return print(context, view);
}

CommandResult add_record(Context& context, const RecordLayout& layout, const RecordPath& collection,
                         boost::json::object body) {
  if (!collection) return std::unexpected(collection.error());
  body = with_dry_run(context.arguments, std::move(body));
  TRY(const auto response, context.client.post(*collection, body));
  name_new_records(context, response);
  return print_record(context, response, layout, success_message(layout, "added"));
}

CommandResult show_record(Context& context, const RecordLayout& layout, const RecordPath& path) {
  if (!path) return std::unexpected(path.error());
  Query query;
  add_at(context.arguments, query);
  return print_record(context, context.client.get(*path, query), layout);
}

CommandResult edit_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                          boost::json::object body) {
  if (!path) return std::unexpected(path.error());
  body = with_dry_run(context.arguments, std::move(body));
  warn_of_missing_keys(context, *path);
  TRY(const auto response, context.client.patch(*path, body));
  name_new_records(context, response);
  return print_record(context, response, layout, success_message(layout, "updated"));
}

CommandResult delete_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                            Query query) {
  if (!path) return std::unexpected(path.error());
  for (auto& parameter : dry_run_query(context.arguments)) query.push_back(std::move(parameter));
  TRY_VOID(context.client.remove(*path, query));
  const std::string preview =
      "Nothing was changed; the " + std::string(layout.noun) + " would be deleted";
  const bool is_dry_run = context.arguments.has("dry-run");
  return print(context, {.message = is_dry_run ? preview : success_message(layout, "deleted")});
}

}  // namespace cli
