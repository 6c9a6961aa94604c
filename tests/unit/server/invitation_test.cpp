// The format of invitations, and the settings that nodes share.
#include "server/config/invitation.hpp"

#include <doctest/doctest.h>

#include <string>

#include "base/sha256.hpp"
#include "raft/transport/handshake.hpp"
#include "server/config/options.hpp"
#include "server/config/settings.hpp"
#include "server/config/shared_settings.hpp"

namespace {

server::Invitation invitation_with_ca(const std::string& name) {
  server::Invitation invitation;
  invitation.config.node_id = 2;
  invitation.config.cluster_id = 7;
  invitation.config.raft_addr = "n2:5000";
  invitation.config.join = true;
  invitation.config.initial_members = {{1, "n1:5000"}};
  invitation.config.settings["peer_tls_ca"] = name;
  invitation.files = {{name, std::string("\0\xff", 2)}, {"cluster.secret", "secret"}};
  return invitation;
}

}  // namespace

TEST_CASE("an invitation survives line breaks, but no truncation or changed character") {
  const server::Invitation sent = invitation_with_ca("ca.pem");
  const std::string text = server::encode_invitation(sent);
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    const auto wrapped = server::decode_invitation(text.substr(0, i) + "\r\n " + text.substr(i));
    REQUIRE(wrapped.has_value());
    CHECK((wrapped->config == sent.config && wrapped->files == sent.files));
    CHECK_FALSE(server::decode_invitation(text.substr(0, i)).has_value());
    std::string changed = text;
    changed[i] = text[i] == 'a' ? 'b' : 'a';
    CHECK_FALSE(server::decode_invitation(changed).has_value());
  }
}

TEST_CASE("an invitation cannot bootstrap a cluster or write other files") {
  for (const char* name : {"../ca.pem", "/ca.pem", "..", "", "raft.db", "cluster.json"})
    CHECK_FALSE(server::decode_invitation(encode_invitation(invitation_with_ca(name))).has_value());
  server::Invitation first = invitation_with_ca("ca.pem");
  first.config.initial_members = {{2, "n2:5000"}};
  CHECK_FALSE(server::decode_invitation(encode_invitation(first)).has_value());
}

TEST_CASE("an invitation of a later version asks for an upgrade") {
  const std::string body = "ipam_invitation_2.x";
  const auto read = server::decode_invitation(body + "." + base::to_hex(base::sha256(body)));
  REQUIRE_FALSE(read.has_value());
  CHECK(read.error().find("newer version") != std::string::npos);
}

TEST_CASE("compared settings travel in invitations, and fit into the handshake") {
  server::ServerOptions largest;
  largest.auth_required = largest.peer_auth_required = true;
  for (const server::Setting& setting : server::server_settings()) {
    if (!setting.must_match && setting.access_group.empty()) continue;
    CAPTURE(setting.option);
    CHECK((!setting.file_key.empty() && !setting.is_local));
    if (const auto* kind = std::get_if<server::NumberKind>(&setting.kind))
      kind->set(largest, kind->maximum);
  }
  std::string note = server::shared_settings(largest);
  for (const server::Setting& setting : server::server_settings())
    note = server::with_shared_setting(note, setting.access_group, "123456");
  CHECK(note.size() <= raft::note_bytes_max);
}
