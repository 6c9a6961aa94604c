#include "syncer/dns/kerberos.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <random>
#include <utility>

#include "base/ascii.hpp"
#include "base/try.hpp"
#include "ipam/model/address.hpp"

namespace syncer::dns {
namespace {

constexpr const char* ticket_cache = "MEMORY:ipam";
// The result of a request for tickets is reused for this long, so that not every zone repeats it.
constexpr std::chrono::seconds ticket_request_pause(10);
// Each use of an outdated key counts toward the lockout of the account. This pause begins with the
// second failure, and it is longer than the 30 minutes for which a domain counts them by default.
constexpr std::chrono::hours wrong_key_pause(1);
// RFC 3645 §3.1.1 also names delegation, which would let the server act as our account, and
// sequencing, which nsupdate omits because of Windows.
constexpr OM_uint32 required_flags = GSS_C_MUTUAL_FLAG | GSS_C_REPLAY_FLAG | GSS_C_INTEG_FLAG;

constexpr std::string_view kerberos_oid = "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02";  // RFC 1964 §1
constexpr std::string_view principal_name_oid = "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01";
constexpr std::string_view spnego_oid = "\x2b\x06\x01\x05\x05\x02";  // RFC 4178 §3

bool is_wrong_key(OM_uint32 minor) {
  switch (static_cast<krb5_error_code>(minor)) {
    case KRB5KDC_ERR_ETYPE_NOSUPP:
    case KRB5KDC_ERR_PREAUTH_FAILED:
    case KRB5KRB_AP_ERR_BAD_INTEGRITY:
    case KRB5_KT_NOTFOUND:
    case KRB5_PREAUTH_FAILED:
      return true;
    default: return false;
  }
}

std::string_view kerberos_remedy(OM_uint32 minor) {
  if (is_wrong_key(minor))
    return "The keytab does not have the account's current key. Export a new keytab, and restart "
           "this process";
  switch (static_cast<krb5_error_code>(minor)) {
    case KRB5KDC_ERR_C_PRINCIPAL_UNKNOWN:
    case KRB5KDC_ERR_CLIENT_REVOKED:
      return "Check that the account exists, and that it is neither disabled nor locked";
    case KRB5KDC_ERR_S_PRINCIPAL_UNKNOWN:
      return "Set --dns-server to the full hostname of one domain controller, not to an alias or "
             "the name of the domain";
    case KRB5KDC_ERR_NEVER_VALID:
    case KRB5KRB_AP_ERR_TKT_EXPIRED:
    case KRB5KRB_AP_ERR_TKT_NYV:
    case KRB5KRB_AP_ERR_SKEW:
    case KRB5_KDCREP_SKEW:
      return "Synchronize the clocks of this machine and the domain controller";
    case KRB5KDC_ERR_KEY_EXP:
      return "Give the account a password that does not expire, export a new keytab, and restart "
             "this process";
    case KRB5_REALM_UNKNOWN:
    case KRB5_KDC_UNREACH:
    case KRB5_REALM_CANT_RESOLVE:
      return "Check that this machine resolves the domain's SRV records or has the realm in "
             "/etc/krb5.conf, and that it reaches port 88 of a domain controller";
    default: return "Run the command with KRB5_TRACE=/dev/stderr to see the step that fails";
  }
}

// The name must be unique among all clients of the server (RFC 3645 §3.1.2).
std::string random_key_name() {
  std::random_device random;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}.ipam", random(), random(), random(), random());
}

// GSSAPI only reads its inputs, but does not declare them as const.
gss_buffer_desc buffer_of(std::string_view bytes) {
  return {bytes.size(), const_cast<char*>(bytes.data())};
}

gss_OID_desc oid_of(std::string_view bytes) {
  return {static_cast<OM_uint32>(bytes.size()), buffer_of(bytes).value};
}

}  // namespace

class Kerberos::Context final : public SecurityContext {
 public:
  Context(const Kerberos& owner, std::string_view mechanism)
      : SecurityContext(random_key_name()),
        owner_(owner),
        library_(owner.library_),
        mechanism_(oid_of(mechanism)) {}

  ~Context() override {
    if (context_ != nullptr) library_.delete_sec_context(&minor_, &context_, nullptr);
    library_.release_cred(&minor_, &credential_);
    library_.release_name(&minor_, &account_);
    library_.release_name(&minor_, &service_);
  }

  std::expected<Step, std::string> step(std::string_view token) override {
    if (credential_ == nullptr) TRY_VOID(acquire());
    gss_buffer_desc input = buffer_of(token);
    gss_buffer_desc output{};
    OM_uint32 granted = 0;
    OM_uint32 lifetime = 0;
    const OM_uint32 major = library_.init_sec_context(
        &minor_, credential_, &context_, service_, &mechanism_, required_flags, 0, nullptr, &input,
        nullptr, &output, &granted, &lifetime);
    Step result{take_buffer(output), major == GSS_S_COMPLETE, lifetime};
    if (major != GSS_S_CONTINUE_NEEDED) TRY_VOID(check(major));
    if (result.is_established && (granted & required_flags) != required_flags)
      return std::unexpected(std::string(
          "the DNS server does not offer mutual authentication, replay detection and integrity. "
          "Check that --dns-server is a domain controller"));
    return result;
  }

  std::expected<std::string, std::string> sign(std::string_view text) override {
    gss_buffer_desc input = buffer_of(text);
    gss_buffer_desc mic{};
    TRY_VOID(check(library_.get_mic(&minor_, context_, 0, &input, &mic)));
    return take_buffer(mic);
  }

  bool verify(std::string_view text, std::string_view mac) override {
    gss_buffer_desc input = buffer_of(text);
    gss_buffer_desc mic = buffer_of(mac);
    return library_.verify_mic(&minor_, context_, &input, &mic, nullptr) == GSS_S_COMPLETE;
  }

  bool has_wrong_key() const { return is_wrong_key(minor_); }

 private:
  using Outcome = std::expected<void, std::string>;

  // The library uses a complete principal as it is, so DNS cannot redirect it to another service.
  Outcome import_name(const Principal& principal, gss_name_t& handle) {
    const std::string text = principal.text();
    gss_buffer_desc input = buffer_of(text);
    gss_OID_desc type = oid_of(principal_name_oid);
    return check(library_.import_name(&minor_, &input, &type, &handle));
  }

  Outcome acquire() {
    TRY_VOID(import_name(owner_.account_, account_));
    TRY_VOID(import_name(owner_.service_, service_));
    const std::string keytab = fmt::format("FILE:/proc/self/fd/{}", owner_.keytab_.get());
    std::array<gss_key_value_element_desc, 2> settings = {
        {{"client_keytab", keytab.c_str()}, {"ccache", ticket_cache}}};
    const gss_key_value_set_desc store{settings.size(), settings.data()};
    gss_OID_set_desc mechanisms{1, &mechanism_};
    TRY_VOID(check(library_.acquire_cred_from(&minor_, account_, 0, &mechanisms, GSS_C_INITIATE,
                                              &store, &credential_, nullptr, nullptr)));
    if (mechanism_.elements != spnego_oid.data()) return {};
    // SPNEGO must not fall back to another installed mechanism, such as NTLM.
    gss_OID_desc kerberos = oid_of(kerberos_oid);
    gss_OID_set_desc offered{1, &kerberos};
    return check(library_.set_neg_mechs(&minor_, credential_, &offered));
  }

  Outcome check(OM_uint32 major) const {
    if (major == GSS_S_COMPLETE) return {};
    OM_uint32 ignored = 0;
    OM_uint32 more = 0;
    gss_buffer_desc text{};
    library_.display_status(&ignored, minor_ != 0 ? minor_ : major,
                            minor_ != 0 ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, nullptr, &more, &text);
    return std::unexpected(fmt::format("Kerberos cannot authenticate {} to {}: {}. {}",
                                       owner_.account_.text(), owner_.service_.name,
                                       take_buffer(text), kerberos_remedy(minor_)));
  }

  std::string take_buffer(gss_buffer_desc& buffer) const {
    const char* const data = static_cast<const char*>(buffer.value);
    std::string bytes(data, data + buffer.length);
    OM_uint32 ignored = 0;
    library_.release_buffer(&ignored, &buffer);
    return bytes;
  }

  const Kerberos& owner_;
  const gss::Library& library_;
  gss_OID_desc mechanism_;
  OM_uint32 minor_ = 0;  // This is the detailed status of the last call.
  gss_name_t account_ = nullptr;
  gss_name_t service_ = nullptr;
  gss_cred_id_t credential_ = nullptr;
  gss_ctx_id_t context_ = nullptr;
};

std::expected<std::unique_ptr<Kerberos>, std::string> Kerberos::open(std::string_view keytab,
                                                                     std::string_view host) {
  auto kerberos = std::make_unique<Kerberos>();
  TRY(kerberos->account_, principal_in_keytab(keytab));
  const std::string& realm = kerberos->account_.realm;
  if (ipam::parse_address(host))
    return std::unexpected(
        fmt::format("Kerberos does not work with an IP address. Set --dns-server to "
                    "the full hostname of one domain controller, such as dc1.{}",
                    base::lower_case(realm)));
  if (host.ends_with('.')) host.remove_suffix(1);
  kerberos->service_ = {"DNS/" + base::lower_case(host), realm};
  TRY(kerberos->library_, gss::load_library());
  kerberos->keytab_ = base::FileDescriptor(::memfd_create("keytab", MFD_CLOEXEC));
  if (!kerberos->keytab_.is_open() ||
      ::write(kerberos->keytab_.get(), keytab.data(), keytab.size()) != std::ssize(keytab))
    return std::unexpected(
        fmt::format("it cannot be copied into memory: {}", std::strerror(errno)));
  return kerberos;
}

std::expected<KeyNegotiation, std::string> Kerberos::negotiate() {
  if (std::chrono::steady_clock::now() >= next_request_at_) request_tickets();
  if (!error_.empty()) return std::unexpected(error_);
  return KeyNegotiation::begin(std::make_unique<Context>(*this, spnego_oid));
}

// SPNEGO hides the error codes of Kerberos, so a context without it fills the ticket cache.
void Kerberos::request_tickets() {
  forget_tickets();
  Context context(*this, kerberos_oid);
  const auto step = context.step({});
  error_ = step ? "" : step.error();
  wrong_key_count_ = !step && context.has_wrong_key() ? wrong_key_count_ + 1 : 0;
  next_request_at_ = std::chrono::steady_clock::now() +
                     (wrong_key_count_ > 1 ? wrong_key_pause : ticket_request_pause);
}

// An earlier ticket may be about to expire, or may predate a change of the account's groups or of
// the server's key.
void Kerberos::forget_tickets() const {
  krb5_context context = nullptr;
  krb5_ccache cache = nullptr;
  if (library_.krb5_init_context(&context) != 0) return;
  if (library_.krb5_cc_resolve(context, ticket_cache, &cache) == 0)
    library_.krb5_cc_destroy(context, cache);
  library_.krb5_free_context(context);
}

}  // namespace syncer::dns
