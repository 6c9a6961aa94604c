#include "cli/write_message.hpp"

#include "api/core/text.hpp"
#include "ipam/model/plan_limits.hpp"

namespace cli {

OptionSpec message_option() {
  return {"message", 0, "TEXT",
          "comment to store with this change in the history, such as a ticket number (at most 500 "
          "bytes)"};
}

CommandResult check_message(const Arguments& arguments) {
  const auto checked = api::check_text("--message", arguments.get("message").value_or(""),
                                       ipam::write_message_bytes_max);
  if (!checked) return std::unexpected(usage(checked.error()));
  return {};
}

}  // namespace cli
