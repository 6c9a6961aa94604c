// Obtains Kerberos tickets for one DNS server with a keytab. The tickets stay in memory. It is used
// on the command's only thread, which blocks while the library contacts a domain controller.
#pragma once

#include <chrono>
#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include "base/file_descriptor.hpp"
#include "syncer/dns/gssapi.hpp"
#include "syncer/dns/key_negotiation.hpp"
#include "syncer/dns/keytab.hpp"

namespace syncer::dns {

class Kerberos {
 public:
  // Checks the keytab and the server's name, and loads the library. It sends no request.
  static std::expected<std::unique_ptr<Kerberos>, std::string> open(std::string_view keytab,
                                                                    std::string_view host);

  // Obtains tickets and begins a negotiation. This object must outlive the resulting key.
  std::expected<KeyNegotiation, std::string> negotiate();

 private:
  class Context;

  void request_tickets();
  void forget_tickets() const;

  gss::Library library_{};
  // This is a copy in memory, because the library needs a path and --key-file may be a pipe.
  base::FileDescriptor keytab_;
  Principal account_;
  Principal service_;
  std::string error_;  // It is empty if the last request for tickets succeeded.
  int wrong_key_count_ = 0;
  std::chrono::steady_clock::time_point next_request_at_;
};

}  // namespace syncer::dns
