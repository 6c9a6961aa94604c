// The input is everything that a directory sends during one sign-in.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/assert.hpp"
#include "ldap/messages.hpp"
#include "tests/unit/ldap/scripted_sign_in.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (ldap::read_message(bytes)) ASSERT(ldap::message_size(bytes).value() <= size);

  // The result does not depend on how the network splits the bytes.
  const auto person = ldap_test::sign_in(bytes);
  const auto again = ldap_test::sign_in(bytes, 3);
  ASSERT(person.has_value() == again.has_value());
  if (person) {
    ASSERT(!person->dn.empty() && !person->name.empty() && !person->subject.empty());
    ASSERT(person->groups == again->groups);
  } else {
    ASSERT(person.error().detail == again.error().detail);
  }
  return 0;
}
