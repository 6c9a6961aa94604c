// Turns an export into the file that a round proposes, and compares it with the present file. This
// code reads the DHCP server's files and changes none, so a dry run uses it too. Outside a dry run,
// it also runs Kea's checker on new options.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "syncer/dhcp/comparison/differences.hpp"
#include "syncer/dhcp/installer.hpp"
#include "syncer/dhcp/kea_base.hpp"
#include "syncer/dhcp/option_screen.hpp"

namespace syncer::dhcp {

struct ProposalOptions {
  std::optional<std::string> base_file;
  FindAllocations find_allocations;
  bool is_forced = false;
  bool is_dry_run = false;
  bool is_first_round = false;     // True until a round of this process has succeeded.
  bool has_boot_settings = false;  // True if the export was made with that parameter.
  OptionScreen* screen = nullptr;  // If this is null, Kea gets all options of the export.
};

struct Proposal {
  std::string text;
  std::vector<std::string> warnings = {};
  std::string unserved = {};  // Why the server does not get a planned subnet, or an empty string.
  // The files are compared in a dry run, in a takeover, and when boot settings begin.
  std::vector<Difference> differences = {};
  std::vector<std::string> changes = {};  // What any other first round changes for clients.
  bool is_takeover = false;  // True if ipam did not write the present file.
  // True if the text lacks settings of the base file because an earlier release dropped them.
  bool withholds_base_settings = false;
  // True if dhcpd's hosts may get boot settings from now on. If this is false although the export
  // has them, the caller must discard the proposal and use an export without them.
  bool allows_boot_settings = false;
};

std::expected<Proposal, std::string> propose_file(const Server& server, const std::string& exported,
                                                  const ProposalOptions& options);

}  // namespace syncer::dhcp
