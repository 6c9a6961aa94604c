#include "cli/support/confirmation.hpp"

#include "base/try.hpp"

namespace cli {

CommandResult confirm(Context& context, const Confirmation& confirmation) {
  if (!context.io.has_user) return std::unexpected(usage(confirmation.without_terminal));
  if (confirmation.preview) TRY_VOID(confirmation.preview());
  context.client.connection().disconnect();
  context.io.out.flush();
  context.io.err << confirmation.question << " [y/N] " << std::flush;
  std::string reply;
  std::getline(*context.io.in, reply);
  if (reply == "y" || reply == "Y" || reply == "yes") return {};
  return std::unexpected(failed(confirmation.if_declined));
}

}  // namespace cli
