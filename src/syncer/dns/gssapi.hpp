// Lists the functions of GSSAPI (RFC 2744) and of MIT Kerberos that ipam uses. The library is
// loaded at run time, because it cannot be linked statically and most users do not need it.
#pragma once

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <krb5/krb5.h>

#include <expected>
#include <string>

namespace syncer::dns::gss {

struct Library {
  decltype(&gss_import_name) import_name;
  decltype(&gss_acquire_cred_from) acquire_cred_from;
  decltype(&gss_set_neg_mechs) set_neg_mechs;
  decltype(&gss_init_sec_context) init_sec_context;
  decltype(&gss_get_mic) get_mic;
  decltype(&gss_verify_mic) verify_mic;
  decltype(&gss_display_status) display_status;
  decltype(&gss_delete_sec_context) delete_sec_context;
  decltype(&gss_release_buffer) release_buffer;
  decltype(&gss_release_cred) release_cred;
  decltype(&gss_release_name) release_name;

  decltype(&::krb5_init_context) krb5_init_context;
  decltype(&::krb5_cc_resolve) krb5_cc_resolve;
  decltype(&::krb5_cc_destroy) krb5_cc_destroy;
  decltype(&::krb5_free_context) krb5_free_context;
};

// The library stays loaded until the process ends.
std::expected<Library, std::string> load_library();

}  // namespace syncer::dns::gss
