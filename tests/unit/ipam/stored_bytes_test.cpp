// Checks the exact bytes that older versions stored in the log and in state.db. It covers each kind
// of command and outcome, with all fields set and with none, and the digest of each change. A
// failure means that this version misreads old data or disagrees with an older node in its cluster.
// Add bytes for new features, but never change the bytes of a release.
#include <doctest/doctest.h>

#include "ipam/model/command.hpp"
#include "ipam/model/digest.hpp"
#include "ipam/model/outcome_codec.hpp"

using namespace ipam;

namespace {

std::string hex_of(base::BytesView bytes) {
  std::string text;
  for (const char byte : bytes)
    for (const int shift : {4, 0}) text += "0123456789abcdef"[byte >> shift & 15];
  return text;
}

// The versions with positional headers are only read.
void check(const Command& command, std::string_view hex, CommandVersion version = 1) {
  base::Bytes bytes;
  for (std::size_t at = 0; at < hex.size(); at += 2)
    bytes += static_cast<char>(std::stoi(std::string(hex.substr(at, 2)), nullptr, 16));
  CHECK(decode_command(bytes) == VersionedCommand{command, version});
}
void check_second(CommandBody body, std::string_view hex) { check({"", std::move(body)}, hex, 2); }
void check_fourth(const Command& command, std::string_view hex) { check(command, hex, 4); }

// Checks the encoding of a command with an empty actor. `hex` consists of 01, the kind of command,
// 00 00 and the fields.
void check_body(CommandBody body, std::string_view hex) { check({"", std::move(body)}, hex); }

void check_outcome(const Outcome& outcome, std::string_view hex) {
  const base::Bytes bytes = encode_outcome(outcome);
  CHECK(hex_of(bytes) == hex);
  CHECK(decode_outcome(bytes) == outcome);
}

void check_digest(const Change& change, std::uint64_t value) {
  Digest digest;
  digest.add(change);
  CHECK(digest.value() == value);
}

const Address v4 = *parse_address("10.0.0.7");
const Address v6 = *parse_address("2001:db8::9");
const Prefix net4 = *parse_prefix("10.0.0.0/24");
const Prefix net6 = *parse_prefix("2001:db8::/64");
const MetadataPatch patch{true, {{"a", "b"}, {"c", std::nullopt}}};
const std::vector<std::string> tags{"t", "uu"};
const Metadata metadata{{"k", "v"}, {"l", ""}};
const base::Sha256 hash = base::sha256("secret");
constexpr TimeMs moment = 1'700'000'000'123;

NetworkExtras network_extras() {
  return {NetworkStatus::reserved, Strategy::sparse, v4, 80, metadata, false, ""};
}

AllocateOptions options() {
  AllocateOptions options;
  options.ip = v4;
  options.force = true;
  options.range_start = v4;
  options.range_end = v6;
  options.exclude = {{v4, v4}, {v6, v6}};
  options.align = 256;
  options.scattered = true;
  options.strategy = Strategy::random;
  options.unique_hostname = true;
  options.owner = "o";
  options.metadata = metadata;
  return options;
}

NetworkView network() {
  NetworkView network;
  network.id = NetworkId(300);
  network.prefix = net4;
  network.description = "d";
  network.tags = tags;
  network.created_at = moment;
  network.updated_at = moment + 1;
  network.revision = Revision(301);
  network.quarantine_seconds = 302;
  network.vrf = VrfId(303);
  network.extras = network_extras();
  network.context = {"blue", NetworkId(304), 305};
  return network;
}

NetworkView bare_network() {
  NetworkView network;
  network.prefix = net6;
  return network;
}

Allocation allocation() {
  Allocation allocation;
  allocation.id = AllocationId(300);
  allocation.network_id = NetworkId(301);
  allocation.first = v6;
  allocation.last = v6;
  allocation.hostname = "h";
  allocation.description = "d";
  allocation.tags = tags;
  allocation.status = AllocationStatus::expired;
  allocation.allocated_at = moment;
  allocation.expires_at = moment + 1;
  allocation.released_at = moment + 2;
  allocation.revision = Revision(302);
  allocation.extras.set({"o", metadata, "", ""});
  return allocation;
}

Allocation bare_allocation() {
  Allocation allocation;
  allocation.first = allocation.last = v4;
  return allocation;
}

VrfView vrf() {
  VrfView vrf;
  vrf.id = VrfId(300);
  vrf.name = "n";
  vrf.description = "d";
  vrf.created_at = moment;
  vrf.updated_at = moment + 1;
  vrf.revision = Revision(301);
  vrf.network_count = 302;
  return vrf;
}

Reservation reservation() {
  return {ReservationId(300), NetworkId(301), v4, v6, "r", tags, metadata, moment, Revision(302)};
}

Reservation bare_reservation() {
  Reservation reservation;
  reservation.first = reservation.last = v4;
  return reservation;
}

Token token() {
  return {TokenId(300), "n",      Role::admin, {VrfId(301), VrfId(302)}, hash,
          moment,         moment + 1, moment + 2,    Revision(303)};
}

}  // namespace

TEST_CASE("what is around the body of a command is these bytes") {
  check({}, "01010673797374656d00040000000000000000");
  check({.actor = "a",
         .body = ExpireLeases(),
         .idempotency = {"k", 258, 86400},
         .precondition = Precondition{{Revision(1), Revision(300)}},
         .token = TokenId(301)},
        "01c50161016b020100000000000080a3050201ac02ad02");
}

TEST_CASE("commands about networks and VRFs are these bytes") {
  check_body(CreateNetwork{net4, "d", tags, 300, VrfId(301), network_extras()},
             "010100000100ad02030401040700000a5002016b0176016c0004180000000a0164020174027575ac02");
  check_body(CreateNetwork{net6, "", {}, 0, "blue"},
             "01010000000104626c75650640000000000000000000000000b80d0120000000");
  check_body(CreateNetwork{.prefix = net4, .description = "", .tags = {}},
             "0101000004180000000a000000");
  check_body(DeleteNetwork{NetworkId(300)}, "01020000ac02");
  check_body(UpdateNetwork{.id = NetworkId(300),
                           .description = "d",
                           .tags = tags,
                           .status = NetworkStatus::reserved,
                           .strategy = Strategy::sticky,
                           .gateway = v4,
                           .quarantine_seconds = 301,
                           .threshold_percent = 80,
                           .metadata = patch,
                           .prefix = net4},
             "010e0000ac02010164010201740275758304180000000a050101040700000a01ad0201500101020161"
             "010162016300");
  check_body(UpdateNetwork{.id = NetworkId(1), .gateway = std::optional<Address>()},
             "010e000001000000000100000000");
  check_body(UpdateNetwork{}, "010e0000000000000000000000");
  check_body(CarveNetworks{NetworkId(300), 28, 301, CarveStrategy::best, "d", tags},
             "010f0000ac021cad02020164020174027575");
  check_body(CarveNetworks{}, "010f0000000001010000");
  check_body(SplitNetwork{NetworkId(300), 200}, "01130000ac02c8");
  check_body(MergeNetworks{{NetworkId(300), NetworkId(1)}}, "0114000002ac0201");
  check_body(MergeNetworks{}, "0114000000");
  check_body(CreateVrf{"n", "d"}, "010b0000016e0164");
  check_body(CreateVrf{}, "010b00000000");
  check_body(UpdateVrf{VrfId(300), "n", "d"}, "010c000000ac0201016e010164");
  check_body(UpdateVrf{"blue", {}, {}}, "010c00000104626c75650000");
  check_body(DeleteVrf{VrfId(300)}, "010d000000ac02");
}

TEST_CASE("commands about allocations and reservations are these bytes") {
  check_body(Allocate{NetworkId(300), 301, "h", "d", tags, 302, options(), "blue"},
             "0103000003ac020104626c7565ad020168016402017402757501ae020101040700000a010104070000"
             "0a0106090000000000000000000000b80d012002040700000a040700000a0609000000000000000000"
             "0000b80d012006090000000000000000000000b80d01208002010301016f02016b0176016c00");
  check_body(Allocate{net4, 1, "", "", {}, {}, {}, VrfId(300)},
             "010300000204180000000a00ac02010000000000");
  check_body(Allocate{.network = net6, .hostname = "", .description = "", .tags = {},
                      .ttl_seconds = {}},
             "01030000010640000000000000000000000000b80d0120010000000000");
  check_body(Allocate{}, "010300000000010000000000");
  check_body(Release{AllocationId(300), 301}, "01040000ac0201ad02");
  check_body(Release{}, "010400000000");
  AttributePatch owner;
  owner[&AllocationExtras::owner] = "o";
  check_body(UpdateAllocation{AllocationId(300), 301, "h", true, "d", tags, patch, owner},
             "01070000ac0201ad02010168010101640102017402757501016f0101020161010162016300");
  check_body(UpdateAllocation{}, "010700000000000000000000");
  check_body(RenewLease{AllocationId(300), 301, 302}, "01080000ac02ad0201ae02");
  check_body(RenewLease{}, "01080000000000");
  check_body(ExpireLeases{}, "01050000");
  const ExpireLeases grace{moment, 3, AllocationId(4), Revision(5)};
  CHECK(hex_of(*encode({"", grace}, 5)) == "05000500007b68e5cf8b010000030405");
  CHECK(hex_of(*encode({"", StepClock{-1, true}}, 5)) == "05001a0000ffffffffffffffff01");
  check_second(AdvanceClock{moment}, "021800007b68e5cf8b010000");
  check_body(CreateReservation{NetworkId(300), v4, v6, "r", tags, metadata, VrfId(301)},
             "01100000ac0200ad02040700000a06090000000000000000000000b80d012001720201740275750201"
             "6b0176016c00");
  check_body(CreateReservation{.network_id = {}, .first = v4, .last = v4, .reason = ""},
             "01100000000001040700000a040700000a000000");
  check_body(UpdateReservation{ReservationId(300), NetworkId(301), "r", tags, patch},
             "01110000ac02ad02010172010201740275750101020161010162016300");
  check_body(UpdateReservation{}, "011100000000000000");
  check_body(DeleteReservation{ReservationId(300), NetworkId(301)}, "01120000ac02ad02");
}

TEST_CASE("commands about tokens, events and several operations are these bytes") {
  check_body(CreateToken{"n", Role::admin, {VrfId(300), "blue"}, hash, 301, moment},
             "01150000016e030200ac020104626c75652bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6"
             "a25fe97bf527a25b01ad02017b68e5cf8b010000");
  check_body(CreateToken{},
             "0115000000010000000000000000000000000000000000000000000000000000000000000000000000");
  check_body(RevokeToken{TokenId(300)}, "0116000001ac02");
  check_body(RevokeToken{"n"}, "0116000000016e");
  check_body(TouchTokens{{TokenId(300), TokenId(1)}}, "0117000002ac0201");
  check_body(TouchTokens{}, "0117000000");
  check_body(RecordEvent{"a", "r", "d"}, "01060000016101720164");
  check_body(RecordEvent{}, "01060000000000");
  const Operation operation{
      Release{AllocationId(1)},
      {{OperationField::vrf, 300, ResultField::end_ip}, {OperationField::id, 0, ResultField::id}}};
  check_body(Transaction{{operation, {DeleteNetwork{NetworkId(2)}, {}}}},
             "01090000020401000205ac0205010001020200");
  check_body(Transaction{}, "0109000000");
  check_fourth({"", Transaction{.operations = {}, .omits_results = true}}, "040900000001");
  check_body(Import{{operation}, OnConflict::update}, "010a000003010401000205ac0205010001");
  check_body(Import{}, "010a00000100");
}

TEST_CASE("what came with version 2 is these bytes") {
  NetworkExtras extras;
  extras.is_pool = true;
  extras.comments = "c";
  check_second(CreateNetwork{net4, "", {}, 0, vrf_default, extras},
               "02010000010001010100000001016304180000000a000000");
  check_second(DeleteNetwork{NetworkId(300), true}, "02020000ac0201");
  check_second(ReleaseNetwork{NetworkId(300)}, "02190000ac02");
  UpdateNetwork network_update{.id = NetworkId(300)};
  network_update.vrf = "blue";
  network_update.is_pool = false;
  network_update.comments = "c";
  check_second(network_update,
               "020e0000ac020000000000000000010104626c75650100010163");
  AllocateOptions named;
  named.name = "n";
  named.comments = "c";
  named.expires_at = moment;
  Allocate allocate;
  allocate.options = named;
  check_second(allocate,
               "0203000000000100000000010000000000010000000000016e0163017b68e5cf8b010000");
  UpdateAllocation update{.id = AllocationId(300)};
  update.attributes[&AllocationExtras::name] = "n";
  update.attributes[&AllocationExtras::comments] = "c";
  update.expires_at = std::optional<TimeMs>();
  check_second(update, "02070000ac020000000000000001016e0101630100");
  const Operation row{Release{AllocationId(1)}, {}};
  check_second(Import{{row, row}, OnConflict::update, {{net4, {"tags", "pool"}}, {}}},
               "020a0000030204010000040100000201"
               "04180000000a02047461677304706f6f6c0000");
  Allocation allocation = bare_allocation();
  allocation.extras.set({"", {}, "n", "c"});
  check_outcome(allocation,
               "82030000040700000a040700000a000000010000000000000000000000010000016e0163");
  NetworkView view = bare_network();
  view.extras = extras;
  view.moved_allocations = 300;
  check_outcome(view,
               "8202000640000000000000000000000000b80d0120000000000000000000000000000000000000"
                "000001010101000000010163000000ac02");
  check_outcome(ReleaseReport{NetworkId(300), 301, 302}, "0eac02ad02ae02");
  check_digest(AllocationPut{allocation}, 0x343237f4e0e01d27);
  check_digest(NetworkPut{view}, 0x563ee5b6a10173c0);
}

TEST_CASE("outcomes are these bytes") {
  check_outcome(Error{ErrorCode::too_many_vrfs, "e"}, "01220165");
  check_outcome(Error{ErrorCode::precondition_failed, "e", 300, Revision(301)}, "07ac0213ad020165");
  check_outcome(std::monostate(), "04");
  check_outcome(network(),
                "02ac0204180000000a01640201740275757b68e5cf8b0100007c68e5cf8b010000ad02ae02af0201"
                "030401040700000a5002016b0176016c0004626c7565b002b102");
  check_outcome(std::vector<NetworkView>{bare_network(), bare_network()},
                "0a02000640000000000000000000000000b80d012000000000000000000000000000000000000000"
                "000100000000000640000000000000000000000000b80d0120000000000000000000000000000000"
                "00000000000100000000");
  check_outcome(allocation(),
                "03ac02ad0206090000000000000000000000b80d012006090000000000000000000000b80d012001"
                "680164020174027575037b68e5cf8b010000017c68e5cf8b010000017d68e5cf8b010000ae020101"
                "6f02016b0176016c00");
  check_outcome(std::vector<Allocation>{bare_allocation(), bare_allocation()},
                "05020000040700000a040700000a000000010000000000000000000000000000040700000a040700"
                "000a00000001000000000000000000000000");
  check_outcome(Outcomes{{std::monostate(), bare_allocation()}},
                "060204030000040700000a040700000a00000001000000000000000000000000");
  check_outcome(ImportReport{300, 301, {{ErrorCode::network_full, "e", 302}}},
                "08ac02ad020107ae02040165");
  check_outcome(ImportReport{1, 2, {}, 300, 301}, "0bac02ad02010200");
  check_outcome(vrf(), "09ac02016e01647b68e5cf8b0100007c68e5cf8b010000ad02ae02");
  check_outcome(VrfView(), "09000000000000000000000000000000000000000000");
  check_outcome(reservation(),
                "0cac02ad02040700000a06090000000000000000000000b80d0120017202017402757502016b0176"
                "016c007b68e5cf8b010000ae02");
  check_outcome(bare_reservation(), "0c0000040700000a040700000a000000000000000000000000");
  check_outcome(token(),
                "0dac02016e0302ad02ae022bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf5"
                "27a25b7b68e5cf8b010000017c68e5cf8b010000017d68e5cf8b010000af02");
  check_outcome(Token(),
                "0d000001000000000000000000000000000000000000000000000000000000000000000000000000"
                "0000000000000000");
}

TEST_CASE("the commands about people are these bytes") {
  const std::string of_hash = "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";
  check_fourth({"", SignIn{"i", "s", "n", {"g", "hh"}, hash, 300}},
               "0429000001690173016e020167026868" + of_hash + "ac02");
  check_fourth({"", CreatePersonalToken{"n", true, hash, 300}},
               "042a0000016e01" + of_hash + "ac02");
  check_fourth({"", RevokeOwnToken{TokenId(300)}}, "042b000001ac02");
  check_fourth({"", RevokeOwnToken{"n"}}, "042b000000016e");
  check_fourth({"", RevokePerson{"n"}}, "042c0000016e");
}

TEST_CASE("the record of required authentication begins with version 5") {
  const Command command{"", RequireAuthentication()};
  CHECK(encode(command, 5) == base::Bytes("\x05\0\x2d\0\0", 5));
}

TEST_CASE("custom fields begin with version 6") {
  using namespace std::string_literals;
  const CreateCustomField field{"k", {"vlan"}, FieldType::choice, {"x"}, true, "x", "l", "t", true};
  const UpdateCustomField update{.id = CustomFieldId(7), .is_required = false};
  for (const auto& [body, bytes] :
       {std::pair<CommandBody, base::Bytes>{field, "\6\0\x2e\0\0\1k\1\4vlan\5\1\1x\1\1x\1l\1t\1"s},
        {update, "\6\0\x2f\0\0\7\0\0\0\1\0\0\0\0\0"s},
        {DeleteCustomField{update.id}, "\6\0\x30\0\0\7"s}}) {
    CHECK_FALSE(encode({"", body}, 5));
    CHECK(encode({"", body}, 6) == bytes);
  }
}

TEST_CASE("updates from the directory begin with version 7") {
  using namespace std::string_literals;
  const Command command{"", FollowDirectory{"i", Revision(5),
                                            {{"p", AccountState::expired, "n", {"g"}}},
                                            {{TokenId(4), "s", AccountState::missing}},
                                            {{GrantId(6), {true, "G"}}}}};
  CHECK_FALSE(encode(command, 6));
  CHECK(encode(command, 7) == "\7\0\x31\0\0\1i\5\1\1p\2\1n\1\1g\1\4\1s\3\1\6\1\1G"s);
}

TEST_CASE("version 7 states moves and adoptions") {
  const Command release{"", Release{AllocationId(1), std::nullopt, true}};
  CHECK_FALSE(encode(release, 6));
  CHECK(hex_of(encode(release, 7).value()) == "0700040000010001");
  AllocateOptions named;
  named.ip = v4;
  Allocate allocate;
  named.adopts = false;
  allocate.options = named;
  const Command stated{"", allocate};
  CHECK_FALSE(encode(stated, 6));
  CHECK(decode_command(encode(stated, 7).value()) == VersionedCommand{stated, 7});
}

TEST_CASE("the destination of a reservation begins with version 5") {
  const Command command{"", UpdateReservation{.id = {}, .destination = NetworkId(7)}};
  CHECK(encode(command, 5) == base::Bytes("\x05\0\x11\0\0\0\0\0\0\0\0\0\x07", 13));
}

TEST_CASE("the position of an edited gateway begins with version 9") {
  const Command command{"", UpdateNetwork{.id = {}, .gateway_position = GatewayPosition::last}};
  CHECK_FALSE(encode(command, 8));
  CHECK(decode_command(*encode(command, 9)) == VersionedCommand{command, 9});
}

TEST_CASE("the nesting of a network begins with version 14") {
  CreateNetwork create{*parse_prefix("10.0.0.0/24"), {}, {}};
  create.nesting = Nesting::forced;
  CarveNetworks carve;
  carve.nesting = Nesting::forced;
  const UpdateNetwork update{.id = {}, .nesting = Nesting::recorded};
  for (const Command& command : {Command{"", create}, Command{"", carve}, Command{"", update}}) {
    CHECK_FALSE(encode(command, 13));
    CHECK(decode_command(*encode(command, 14)) == VersionedCommand{command, 14});
  }
}

TEST_CASE("the model of a network begins with version 10") {
  CarveNetworks carve;
  carve.like = NetworkModel{.id = NetworkId(300), .has_own_gateway = true, .has_own_pool = true};
  const Command command{"", carve};
  CHECK_FALSE(encode(command, 9));
  const base::Bytes bytes = *encode(command, 10);
  CHECK(hex_of(bytes).ends_with("01ac02000001000000000001"));
  CHECK(decode_command(bytes) == VersionedCommand{command, 10});
}

TEST_CASE("grants and groups are these bytes") {
  check_fourth({"", CreateGrant{"g", Role::allocator, {VrfId(300), "blue"}, net4, "s", "t"}},
               "042700000167050200ac020104626c75650104180000000a01730174");
  check_fourth({"", CreateGrant{}}, "04270000000100000000");
  check_fourth({"", DeleteGrant{GrantId(300)}}, "04280000ac02");
  check_fourth({"", CreateToken{.name = "n", .groups = {"g", "hh"}}},
               "04150000016e01000000000000000000000000000000000000000000000000000000000000000000"
               "0000020167026868");
  check_fourth({"", CreateToken{"n", Role::allocator}},
               "04150000016e05000000000000000000000000000000000000000000000000000000000000000000"
               "000000");
  // In the encoding, a token of 0 signals that the real token and the groups follow.
  check_fourth({.actor = "a", .body = ExpireLeases(), .groups = {"g", "hh"}},
               "04450161000000020167026868");
  check_fourth({.actor = "a", .body = ExpireLeases(), .token = TokenId(301), .groups = {"g"}},
               "044501610000ad02010167");
  // An empty list of groups signals that the real groups and the message follow.
  check_fourth({.actor = "a", .body = ExpireLeases(), .message = "m"}, "044501610000000000016d");
  check_fourth({.actor = "a", .body = ExpireLeases(), .groups = {"g"}, .message = "m"},
               "0445016100000000010167016d");

  const Grant grant{GrantId(300), "g",          Role::editor, {VrfId(301)}, net4,
                    LabelId(302), LabelId(303), moment,       Revision(304)};
  Token member = token();
  member.groups = {"g", "hh"};
  check_outcome(grant, "13ac0201670201ad020104180000000aae02af027b68e5cf8b010000b002");
  check_outcome(member,
                "840dac02016e0302ad02ae022bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97b"
                "f527a25b7b68e5cf8b010000017c68e5cf8b010000017d68e5cf8b010000af0202016702686800");
  check_digest(GrantPut{grant}, 0x870bf1ee47bffa9a);
  check_digest(GrantDeleted{GrantId(1)}, 0xa0add09bc19638d2);
  check_digest(TokenPut{member}, 0x845a3cbddd4d72f5);
}

TEST_CASE("changes have these digests") {
  check_digest(NetworkPut{network()}, 0x62bee2fbba185164);
  check_digest(NetworkPut{bare_network()}, 0xcc4799f99c43c7f3);
  check_digest(NetworkDeleted{NetworkId(1)}, 0xe9fd6049d65af21e);
  check_digest(AllocationPut{allocation()}, 0xe7f0d5646ac0fa1e);
  check_digest(AllocationPut{bare_allocation()}, 0x053fde8d6b2baac9);
  check_digest(AuditAppended{{AuditId(1), moment, "action", "resource", "more than one word",
                              "user", Revision(2), hash, base::sha256("")}},
               0xda68dde373d907df);
  check_digest(OutcomeStored{{"key", 1, moment, Revision(2), "outcome"}}, 0x4f44e7b05f127c18);
  check_digest(OutcomeForgotten{"key"}, 0xc13feea8adbfaff8);
  check_digest(QuarantinePut{{NetworkId(1), v4, v6, moment, AllocationId(2)}}, 0x7409782d17538110);
  check_digest(QuarantineEnded{NetworkId(1), v4}, 0x9348309a62ca0a57);
  check_digest(VrfPut{vrf()}, 0x67c0e9ce0817a04a);
  check_digest(VrfDeleted{VrfId(1)}, 0x6299d894c7c33835);
  check_digest(LastHeldPut{{NetworkId(1), "o", v4, AllocationId(2), Revision(3)}},
               0x1c331f3adf9a94b3);
  check_digest(LastHeldForgotten{NetworkId(1), "o"}, 0xfe19afbbdb3a39ed);
  check_digest(ThresholdCrossed{NetworkId(1), 80, true}, 0x7333ccf00f4729da);
  check_digest(ReservationPut{reservation()}, 0x06a0e11da493226d);
  check_digest(ReservationPut{bare_reservation()}, 0x267c35249c2767e9);
  check_digest(ReservationDeleted{ReservationId(1), NetworkId(2)}, 0xa20cd6a71ee8dd7e);
  check_digest(TokenPut{token()}, 0xe235615018bb81bf);
  check_digest(TokenPut{Token()}, 0xbeb40dc33e89826f);
  check_digest(TokenRevoked{TokenId(1)}, 0xd639022f4f6c0fd4);
}
