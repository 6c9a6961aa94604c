#include "cli/write_message.hpp"

#include "api/core/text.hpp"
#include "cli/client/client.hpp"
#include "ipam/model/plan_limits.hpp"

namespace cli {

OptionSpec message_option() {
  return {"message", 0, "TEXT",
          "comment to store with this change in the history, such as a ticket number (at most 500 "
          "bytes)"};
}

CommandResult check_message(const Arguments& arguments) {
  const auto complaint = api::check_text("--message", arguments.get("message").value_or(""),
                                         ipam::write_message_bytes_max);
  if (complaint) return base::fail(usage(*complaint));
  return base::Ok{};
}

CommandResult use_message(const Arguments& arguments, Client& client) {
  std::string message = arguments.get("message").value_or("");
  if (message.empty()) return base::Ok{};
  const auto probe =
      client.get("/history", {{"order", "oldest"}, {"since", "now"}, {"consistency", "stale"}});
  if (!probe && (probe.error().status == 400 || probe.error().status == 404))
    return base::fail(
        failed("the server's version cannot record a message, so nothing was changed. Upgrade the "
               "server, or omit --message"));
  // If the server is unreachable, fail now, so that the write does not wait for it a second time.
  // Any other failure of the probe is ignored, because the write itself reports it.
  if (!probe && probe.error().code == ExitCode::not_reachable) return base::fail(probe.error());
  client.set_message(std::move(message));
  return base::Ok{};
}

}  // namespace cli
