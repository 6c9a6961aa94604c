// Finds the account in a Kerberos keytab of format 0x0502, which MIT Kerberos, Samba and ktpass
// write. The keys are left to the Kerberos library. This code does no I/O.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace syncer::dns {

// Both members are escaped for use in NAME@REALM.
struct Principal {
  std::string name;
  std::string realm;

  std::string text() const { return name + '@' + realm; }
};

bool is_keytab(std::string_view bytes);

// Returns the keytab's only account, or else its first service, such as host/NAME, which usually
// cannot request a ticket. Errors never quote the file.
std::expected<Principal, std::string> principal_in_keytab(std::string_view bytes);

}  // namespace syncer::dns
