// Signs in at a server whose responses are given in advance. The fuzzer also uses this.
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "base/try.hpp"
#include "ldap/accounts.hpp"

namespace ldap_test {

inline constexpr std::string_view password = "correct horse";

class ScriptedWire final : public ldap::Wire {
 public:
  ScriptedWire(std::string_view responses, std::size_t piece_bytes)
      : responses_(responses), piece_bytes_(piece_bytes) {}

  std::expected<void, std::string> send(std::string_view) override { return {}; }
  std::expected<std::string, std::string> receive() override {
    std::string piece(responses_.substr(0, piece_bytes_));
    responses_.remove_prefix(piece.size());
    return piece;
  }

 private:
  std::string_view responses_;
  std::size_t piece_bytes_;
};

inline ldap::Outcome<ldap::Person> sign_in(std::string_view responses,
                                           std::size_t piece_bytes = 4096) {
  ldap::Settings settings;
  settings.search_base = "dc=test";
  settings.bind_dn = "uid=service,dc=test";
  ScriptedWire wire(responses, piece_bytes);
  ldap::Connection connection(wire);
  ldap::AccountLookup account(connection, settings, "battery staple");
  TRY_VOID(account.bind_as_service());
  TRY_VOID(account.find("alice", 1'800'000'000));
  TRY_VOID(account.verify(password));
  return account.read_person();
}

}  // namespace ldap_test
