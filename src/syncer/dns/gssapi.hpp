// Declares the part of GSSAPI (RFC 2744) and of MIT Kerberos that ipam uses. The library is loaded
// at run time, because it cannot be linked statically and most users do not need it. Its binary
// interface is stable, so the build does not need its headers either.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/result.hpp"

namespace syncer::dns::gss {

using Word = std::uint32_t;
using Handle = void*;

struct Buffer {
  std::size_t size = 0;
  const char* data = nullptr;
};
struct Oid {
  Word size;
  const char* data;
};
struct OidSet {
  std::size_t count;
  const Oid* elements;
};
struct Setting {
  const char* key;
  const char* value;
};
struct Store {
  Word count;
  const Setting* elements;
};

inline constexpr Oid kerberos{9, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02"};  // RFC 1964 §1
inline constexpr Oid principal_name{10, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01"};
inline constexpr Oid spnego{6, "\x2b\x06\x01\x05\x05\x02"};  // RFC 4178 §3

inline constexpr Word complete = 0;
inline constexpr Word continue_needed = 1;
inline constexpr Word mutual_flag = 2;
inline constexpr Word replay_flag = 4;
inline constexpr Word integrity_flag = 32;
inline constexpr int initiate = 1;
inline constexpr int major_code = 1;
inline constexpr int minor_code = 2;

struct Library {
  Word (*import_name)(Word* minor, const Buffer* text, const Oid* type, Handle* name);
  Word (*acquire_cred_from)(Word* minor, Handle name, Word seconds, const OidSet* mechanisms,
                            int usage, const Store* store, Handle* credential, OidSet** actual,
                            Word* lifetime);
  Word (*set_neg_mechs)(Word* minor, Handle credential, const OidSet* mechanisms);
  Word (*init_sec_context)(Word* minor, Handle credential, Handle* context, Handle target,
                           const Oid* mechanism, Word flags, Word seconds, Handle bindings,
                           const Buffer* input, Oid** actual, Buffer* output, Word* granted,
                           Word* lifetime);
  Word (*get_mic)(Word* minor, Handle context, Word quality, const Buffer* text, Buffer* mic);
  Word (*verify_mic)(Word* minor, Handle context, const Buffer* text, const Buffer* mic,
                     Word* quality);
  Word (*display_status)(Word* minor, Word code, int type, const Oid* mechanism, Word* more,
                         Buffer* text);
  Word (*delete_sec_context)(Word* minor, Handle* context, Buffer* output);
  Word (*release_buffer)(Word* minor, Buffer* buffer);
  Word (*release_cred)(Word* minor, Handle* credential);
  Word (*release_name)(Word* minor, Handle* name);

  std::int32_t (*krb5_init_context)(Handle* context);
  std::int32_t (*krb5_cc_resolve)(Handle context, const char* name, Handle* cache);
  std::int32_t (*krb5_cc_destroy)(Handle context, Handle cache);
  void (*krb5_free_context)(Handle context);
};

// The library stays loaded until the process ends.
base::Result<Library, std::string> load_library();

}  // namespace syncer::dns::gss
