// Masks the values of the secret columns that the user has chosen to store. This code does no I/O.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

inline constexpr std::string_view masked_value = "•••";

// Returns the names under which a dry run can report the values of a secret column.
std::vector<std::string> secret_keys_of(const ColumnUse& column);

// Masks the values of a file's secret columns, and the stored values that they would replace.
class SecretMask {
 public:
  SecretMask() = default;
  explicit SecretMask(const Findings& findings);

  bool is_empty() const { return keys_.empty(); }
  bool hides(std::string_view key) const { return keys_.contains(key); }
  // If a message names a secret column, masks each quoted string that is not a name. Searching for
  // the file's values instead would miss the stored ones.
  std::string masked(std::string_view message) const;

 private:
  std::set<std::string, std::less<>> keys_;
  std::set<std::string> words_;                      // the names of secret columns in messages
  std::set<std::string, std::less<>> quoted_names_;  // those words, all headings and all sheets
};

}  // namespace transfer
