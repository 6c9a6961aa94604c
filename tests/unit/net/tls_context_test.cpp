#include <doctest/doctest.h>

#include <algorithm>

#include "certificates.hpp"
#include "net/tls_engine.hpp"

using net::TlsContext;
using test::issue;
using test::key_pem;
using test::pem;
using test::Pki;

namespace {

std::string server_error(const net::ServerTls& tls) {
  const auto made = TlsContext::server(tls);
  return made.has_value() ? "" : made.error();
}

}  // namespace

TEST_CASE("a context names the file that is wrong, and what is wrong with it") {
  const Pki pki;
  const auto& folder = pki.folder;
  const std::string missing = folder / "missing.pem";
  CHECK(server_error({missing, pki.server_key, "", ""}) ==
        "cannot read " + missing + ": No such file or directory");
  CHECK(server_error({pki.server_file, missing, "", ""}) ==
        "cannot read " + missing + ": No such file or directory");
  CHECK(server_error({pki.server_file, pki.server_key, missing, ""}) ==
        "cannot read " + missing + ": No such file or directory");
  CHECK(server_error({folder / "", pki.server_key, "", ""}) ==
        "cannot read " + (folder / "") + ": Is a directory");

  const std::string text = folder.write("text.pem", "no certificate");
  CHECK(server_error({text, pki.server_key, "", ""}) ==
        text + " contains no certificate in PEM format");
  CHECK(server_error({pki.server_file, text, "", ""}) ==
        text + " contains no private key in PEM format");
  CHECK(server_error({pki.server_file, pki.server_key, text, ""}) ==
        text + " contains no certificate in PEM format");
  const std::string swapped = server_error({pki.server_key, pki.server_file, "", ""});
  CHECK(swapped == pki.server_key + " contains no certificate in PEM format");

  const std::string whole = pem(pki.server);
  const std::string cut = folder.write("cut.pem", whole + whole.substr(0, whole.size() / 2));
  CHECK(server_error({cut, pki.server_key, "", ""}).starts_with("certificate 2 in " + cut));

  CHECK(server_error({pki.server_file, pki.client_key, "", ""}) ==
        "the private key in " + pki.client_key + " does not match the first certificate in " +
            pki.server_file);
  const std::string encrypted = folder.write("locked.key", key_pem(pki.server, "secret"));
  CHECK(server_error({pki.server_file, encrypted, "", ""})
            .starts_with("the private key in " + encrypted + " is encrypted"));
  const std::string large = folder.write("large.pem", std::string(5u << 20, 'x'));
  CHECK(server_error({large, pki.server_key, "", ""}) ==
        large + " is too large to be a PEM file");
}

TEST_CASE("a context reports when its certificate is valid, even if it is not valid now") {
  const Pki pki;
  const auto described = [&](int begin, int end) {
    const auto issued = issue({"server", "", begin, end}, &pki.ca);
    const std::string file = pki.folder.write("aged.pem", pem(issued));
    const auto made =
        TlsContext::server({file, pki.folder.write("aged.key", key_pem(issued)), "", ""});
    REQUIRE(made.has_value());
    return (*made)->lifetimes().at(0).describe(std::time(nullptr));
  };
  CHECK(described(-10, -1).find("aged.pem expired at 20") != std::string::npos);
  CHECK(described(-10, 3).find("aged.pem expires at 20") != std::string::npos);
  CHECK(described(2, 300).find("aged.pem is not valid before 20") != std::string::npos);
}

TEST_CASE("a context reports the lifetimes of the CAs that issued its certificate, and no others") {
  const Pki pki;
  const auto retired = issue({"retired", "", -20, -10, true});
  const auto middle = issue({"middle", "", 0, 5, true}, &pki.ca);
  const auto own = issue({"server"}, &middle);
  const auto names = [&](const std::string& trusted) {
    const auto made = TlsContext::server({pki.folder.write("own.pem", pem(own) + pem(middle)),
                                          pki.folder.write("own.key", key_pem(own)),
                                          pki.folder.write("trusted.pem", trusted), ""});
    REQUIRE(made.has_value());
    std::string text;
    for (const net::Lifetime& lifetime : (*made)->lifetimes()) text += lifetime.name + ';';
    return text;
  };
  const std::string chain = names(pem(retired) + pem(pki.ca));
  CHECK(std::ranges::count(chain, ';') == 3);
  CHECK(chain.find("'CN = middle' in " + pki.folder / "own.pem") != std::string::npos);
  CHECK(chain.find("Test CA") != std::string::npos);
  CHECK(chain.find("retired") == std::string::npos);
  // This file did not issue the server's certificate, so it is the CA of the clients.
  CHECK(names(pem(retired)).find("'CN = retired'") != std::string::npos);
}

TEST_CASE("a handshake in memory tells why a certificate would be refused") {
  const Pki pki, other;
  CHECK(net::try_handshake(pki.client_context(true), pki.server_context(true), "localhost")
            .has_value());
  CHECK(
      net::try_handshake(pki.client_context(true), pki.server_context(true), "10.0.0.1").error() ==
      "IP address mismatch");
  CHECK(!net::try_handshake(other.client_context(), pki.server_context(), ""));
  CHECK(!net::try_handshake(pki.client_context(), pki.server_context(true), ""));

  const auto old_ca = issue({"old", "", -20, -10, true});
  const auto own = issue({"node"}, &old_ca);
  const auto server = TlsContext::server(
      {pki.folder.write("own.pem", pem(own)), pki.folder.write("own.key", key_pem(own)), "", ""});
  const auto client =
      TlsContext::client({pki.folder.write("old.pem", pem(old_ca)), "", "", "", ""});
  CHECK(net::try_handshake(*client, *server, "").error() ==
        "the certificate of its CA has expired");
}

TEST_CASE("a context knows the fingerprint and the end of its own certificate") {
  const Pki pki;
  const auto context = pki.server_context();
  CHECK(context->fingerprint() == net::fingerprint_of(*pki.server.certificate));
  CHECK(context->fingerprint().size() == 64);
  const auto left = context->not_after() - std::chrono::system_clock::now();
  CHECK(left > std::chrono::hours(364 * 24));
  CHECK(left < std::chrono::hours(366 * 24));
}

TEST_CASE("certificate dates outside the range of the system clock are read exactly") {
  const Pki pki;
  const auto context_of = [&](const char* begin, const char* end) {
    const auto issued = issue({"server"}, &pki.ca);
    X509* certificate = issued.certificate.get();
    REQUIRE(ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate), begin) == 1);
    REQUIRE(ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate), end) == 1);
    REQUIRE(X509_sign(certificate, pki.ca.key.get(), EVP_sha256()) > 0);
    const auto made = TlsContext::server({pki.folder.write("far.pem", pem(issued)),
                                          pki.folder.write("far.key", key_pem(issued)), "", ""});
    REQUIRE(made.has_value());
    return *made;
  };
  // RFC 5280 §4.1.2.5 gives this end to a certificate that never expires.
  const auto endless = context_of("16010101000000Z", "99991231235959Z");
  const std::time_t now = std::time(nullptr);
  CHECK(endless->lifetimes().at(0).includes(now));
  CHECK(endless->lifetimes().at(0).not_after == 253'402'300'799);
  CHECK(endless->not_after() > std::chrono::sys_days(std::chrono::year(2262) / 1 / 1));

  const auto future = context_of("30000101000000Z", "99991231235959Z")->lifetimes();
  REQUIRE(future.size() == 1);
  CHECK(future[0].describe(now).find("not valid before 3000-01-01T00:00:00Z") !=
        std::string::npos);
  const auto past = context_of("16010101000000Z", "16020101000000Z")->lifetimes();
  REQUIRE(past.size() == 1);
  CHECK(past[0].describe(now).find("expired at 1602-01-01T00:00:00Z") != std::string::npos);
}
