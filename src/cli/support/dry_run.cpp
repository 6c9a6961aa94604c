#include "cli/support/dry_run.hpp"

namespace cli {

std::vector<OptionSpec> with_dry_run_option(std::vector<OptionSpec> options) {
  options.push_back({"dry-run", 0, "", "show the result without changing anything"});
  return options;
}

boost::json::object with_dry_run(const Arguments& arguments, boost::json::object body) {
  if (arguments.has("dry-run")) body["dry_run"] = true;
  return body;
}

Query dry_run_query(const Arguments& arguments) {
  if (!arguments.has("dry-run")) return {};
  return {{"dry_run", "true"}};
}

std::string_view result_heading(const Arguments& arguments, std::string_view on_success) {
  return arguments.has("dry-run") ? "Nothing was changed; the result would be:" : on_success;
}

}  // namespace cli
