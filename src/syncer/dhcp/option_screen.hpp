// Keeps the options that Kea refuses out of the file, so that one bad value stops no other change.
// Only Kea knows the definitions of its options, so its checker decides. This code does no I/O.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

struct ScreenedOptions {
  std::string text;
  std::vector<std::string> warnings = {};
};

// One object serves all rounds of a process, and remembers its results until Kea's configuration
// changes.
class OptionScreen {
 public:
  // Runs Kea's checker with this list of subnets in place of the generated file.
  using Check = std::function<std::expected<void, std::string>(const std::string& subnets)>;

  // Returns the export without its refused options. A subnet keeps the value that it has in the
  // `present` file instead. Without `check`, no further option is refused.
  ScreenedOptions screen(const std::string& exported, std::string_view present,
                         const KeaSettings& settings, const Check& check);

 private:
  using Entries = std::span<const std::string>;

  void judge(Entries entries, const KeaFamily& family, const Check& check);
  void bisect(Entries entries, const std::string& error, const KeaFamily& family,
              const Check& check);

  boost::json::value configured_;
  // Maps each checked entry of "option-data" to Kea's message, which is empty if Kea accepts it.
  std::map<std::string, std::string> verdicts_;
};

}  // namespace syncer::dhcp
