#include <doctest/doctest.h>

#include "ipam/keys/key_store.hpp"
#include "ipam/model/command_header.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "ipam/model/outcome_summary.hpp"

using namespace ipam;
using namespace std::string_literals;

TEST_CASE("version 5 tags the fields of the header") {
  const Command command{.actor = "a",
                        .body = RequireAuthentication(),
                        .idempotency = {"k", 7, 6, 5},
                        .precondition = Precondition{{Revision(4)}},
                        .token = TokenId(7),
                        .groups = {"g"},
                        .message = "m"};
  CHECK(encode(command, 5) == "\5\0\x2d\1a"
                              "\1\1k\7\0\0\0\0\0\0\0\6\5"
                              "\2\1\1\4"
                              "\3\7"
                              "\4\1\1g"
                              "\5\1m\0"s);
}

TEST_CASE("every combination of header fields survives encoding") {
  for (unsigned fields = 0; fields < 64; ++fields) {
    CAPTURE(fields);
    Command command{.body = RevokePerson{"n"}};
    if ((fields & 1) != 0) command.idempotency = {"k", 7, 6, 5};
    if ((fields & 2) != 0) command.precondition.emplace();
    if ((fields & 4) != 0) command.token = TokenId(300);
    if ((fields & 8) != 0) command.groups = {"g"};
    if ((fields & 16) != 0) command.message = "m";
    if ((fields & 32) != 0) command.boot_guard.emplace();
    CHECK(decode_command(encode(command, 5).value()) == VersionedCommand{command, 5});
  }
}

TEST_CASE("version 5 also reads a positional header") {
  const Command command{.actor = "", .body = RevokePerson{"n"}};
  CHECK(decode_command("\5\x2c\0\0\1n"s) == VersionedCommand{command, 5});
  CHECK_FALSE(decode_command("\6\x2c\0\0\1n"s));
}

TEST_CASE("a tagged header is rejected if the encoder could not have written it") {
  const auto decodes = [](char version, const std::string& fields) {
    return decode_command(version + "\0\x2c\0"s + fields + "\0\1n"s).has_value();
  };
  CHECK(decodes(5, "\3\7\5\1m"));
  CHECK_FALSE(decodes(4, "\3\7\5\1m"));
  CHECK_FALSE(decodes(5, "\5\1m\3\7"));  // out of order
  CHECK_FALSE(decodes(5, "\3\7\3\7"));   // repeated
  CHECK_FALSE(decodes(5, "\6\1m"));      // unknown
  for (const char tag : "\1\2\3\4\5"s) CHECK_FALSE(decodes(5, tag + "\0"s));  // empty
}

TEST_CASE("a tagged header has room for more than 63 kinds") {
  Command command;
  base::Encoder tagged(5);
  put_header(tagged, 300, command);
  base::Decoder in(tagged.view(), 5);
  CHECK(get_header(in, command) == 300);
  CHECK(in.at_end());
}

namespace {

// Stores the outcome under a key, and returns the digest of the changes and of the index.
std::uint64_t digest_after_storing(const Outcome& outcome, CommandVersion version) {
  const Command command{.body = ExpireLeases(), .idempotency = {"k", 7, 60}};
  KeyStore keys;
  Applied applied;
  applied.outcome = outcome;
  keys.store({command, version, nullptr}, Revision(1), 1, applied);
  CHECK(decode_outcome(std::get<KeyStored>(applied.changes.at(0)).record.outcome) == outcome);
  Digest digest;
  digest.add(applied.changes);
  keys.index.add_to(digest);
  return digest.value();
}

std::vector<Outcome> outcomes_worded(const std::string& text) {
  const Error error{ErrorCode::forbidden, text, 3};
  return {error, ImportReport{.refused = {error}},
          ImportReport{.refused = {}, .warnings = {RowWarning{1, text}}},
          UndoReport{Revision(1), Revision(2), {}, {text}}};
}

}  // namespace

TEST_CASE("from version 5 on, nodes with different wording have the same digest") {
  const auto before = outcomes_worded("no");
  const auto after = outcomes_worded("a clearer sentence");
  for (std::size_t i = 0; i < before.size(); ++i) {
    CAPTURE(i);
    CHECK(digest_after_storing(before[i], 5) == digest_after_storing(after[i], 5));
    CHECK(digest_after_storing(before[i], 4) != digest_after_storing(after[i], 4));
  }
}

TEST_CASE("the code and the operation of an error remain in the digest") {
  const std::uint64_t digest = digest_after_storing(Error{ErrorCode::forbidden, "no", 3}, 5);
  CHECK(digest != digest_after_storing(Error{ErrorCode::network_full, "no", 3}, 5));
  CHECK(digest != digest_after_storing(Error{ErrorCode::forbidden, "no", 4}, 5));
}

TEST_CASE("an error counts by its lines, and a recorded refusal by its bytes") {
  const auto counted = [](ErrorCode code, const std::string& text) {
    return counted_outcome_bytes(encode_with_summary(Error{code, text}));
  };
  CHECK(counted(ErrorCode::undo_conflict, "one") == 3 + 128);
  CHECK(counted(ErrorCode::undo_conflict, "one\ntwo") == 3 + 256);
  CHECK(counted(ErrorCode::refused_by_api, std::string(1000, 'x')) == 4 + 1000);
}
