#include "cli/support/subnets_option.hpp"

#include <fmt/format.h>

#include "base/try.hpp"

namespace cli {

OptionSpec subnets_option(std::string_view things) {
  return {"subnets", 0, "",
          fmt::format("also list the {} in all subnets of the network, sorted by "
                      "address",
                      things)};
}

CommandResult print_own_list(Context& context, const std::string& id, const ListRequest& request,
                             ListLayout layout, bool advises_always) {
  bool is_empty = true;
  layout.prepare = [&is_empty](const boost::json::object&) { is_empty = false; };
  TRY_VOID(print_list(context, request, layout));
  const auto advise = [&] {
    if ((!is_empty && !advises_always) || context.arguments.has("at")) return;
    const auto body = context.client.get("/networks/" + id);
    const boost::json::value network = client::parse_or_null(body ? *body : "");
    if (client::whole_number_of(client::member(network, "children_count")).value_or(0) > 0)
      context.io.print_note("Note: this network has subnets. Add --subnets to include them.");
  };
  return print(context, {.notes = advise});
}

}  // namespace cli
