// The option --metadata.
#pragma once

#include <string>
#include <string_view>

#include "cli/commands.hpp"

namespace cli {

// Returns --metadata. Its help text is `purpose`, followed by how to write a comma.
OptionSpec metadata_option(std::string_view purpose);
// "rack=7,room=2" as an object. With `removes` a key without "=" becomes null: it is to go; and an
// empty text is null: all of it is to go.
std::expected<boost::json::value, CommandError> read_metadata(const std::string& pairs,
                                                              bool removes);
// Warns if --metadata removes a key that the object at `path` does not have. Call it before the
// edit. Such a key is usually the rest of a value that contains a comma.
void warn_of_missing_keys(Context& context, const std::string& path);
// A bulk edit does not read its objects, so it warns of each key to remove that follows a value.
void warn_of_cut_values(Context& context);

}  // namespace cli
