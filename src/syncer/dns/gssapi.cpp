#include "syncer/dns/gssapi.hpp"

#include <dlfcn.h>
#include <fmt/format.h>

namespace syncer::dns::gss {

std::expected<Library, std::string> load_library() {
  void* const handle = ::dlopen("libgssapi_krb5.so.2", RTLD_NOW | RTLD_LOCAL);
  const auto find = [handle]<class Function>(Function*& function, const char* name) {
    function = reinterpret_cast<Function*>(::dlsym(handle, name));
    return function != nullptr;
  };
  Library library{};
  if (handle != nullptr && find(library.import_name, "gss_import_name") &&
      find(library.acquire_cred_from, "gss_acquire_cred_from") &&
      find(library.set_neg_mechs, "gss_set_neg_mechs") &&
      find(library.init_sec_context, "gss_init_sec_context") &&
      find(library.get_mic, "gss_get_mic") && find(library.verify_mic, "gss_verify_mic") &&
      find(library.display_status, "gss_display_status") &&
      find(library.delete_sec_context, "gss_delete_sec_context") &&
      find(library.release_buffer, "gss_release_buffer") &&
      find(library.release_cred, "gss_release_cred") &&
      find(library.release_name, "gss_release_name") &&
      find(library.krb5_init_context, "krb5_init_context") &&
      find(library.krb5_cc_resolve, "krb5_cc_resolve") &&
      find(library.krb5_cc_destroy, "krb5_cc_destroy") &&
      find(library.krb5_free_context, "krb5_free_context"))
    return library;
  return std::unexpected(fmt::format(
      "a keytab needs the library of MIT Kerberos, which cannot be loaded ({}). Install the "
      "package libgssapi-krb5-2 on Debian and Ubuntu, or krb5-libs on Red Hat systems",
      ::dlerror()));
}

}  // namespace syncer::dns::gss
