// Refuses an imported row whose address was probably mistyped, because it would overwrite a
// permanent allocation with another host. Rows whose source knows who holds the address are exempt.
// This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "ipam/rules/decision.hpp"

namespace ipam {

class MistypedRows {
 public:
  MistypedRows(Decision& decision, const Import& command)
      : decision_(decision), command_(command) {}

  // Checks a row that is about to update `held`.
  Checked check(const Allocation& held, const CommandBody& row, const RowTerms& terms);

 private:
  std::optional<Address> unlisted_host_named(NetworkId network, const std::string& hostname);
  void read_file();

  Decision& decision_;
  const Import& command_;
  // Most imports rename no host, so read_file() fills these on demand.
  bool is_file_read_ = false;
  bool is_batch_ = false;
  std::set<std::pair<VrfId, Address>> listed_;
  // The import changes no host that it does not list, so each name is looked up once.
  std::map<std::pair<NetworkId, std::string>, std::optional<Address>> unlisted_;
};

}  // namespace ipam
