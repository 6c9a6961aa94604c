// A request built from the input goes through either API and is performed on a small state
// machine. Input: one byte of method, then path, query, content type, up to a newline each; the
// rest is the body. Behind a tab in the third line comes If-Match, behind a second If-None-Match.
// Properties: no crash, a command survives its codec, every body is valid JSON.
#include <boost/json/parse.hpp>
#include <cstdint>
#include <string>

#include "api/auth/sign_in.hpp"
#include "api/core/action.hpp"
#include "api/core/problems.hpp"
#include "api/core/steps/runner.hpp"
#include "api/core/steps/write.hpp"
#include "api/query/past_plan.hpp"
#include "api/services/service_table.hpp"
#include "api/watch/watch_hub.hpp"
#include "base/assert.hpp"
#include "netbox/route.hpp"

namespace {

std::string take_line(std::string_view& rest) {
  const std::size_t end = rest.find('\n');
  std::string line(rest.substr(0, end));
  rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
  return line;
}

// By a letter, so that the corpus is readable text.
http::Method method_of(char letter) {
  switch (letter) {
    case 'G': return http::Method::get;
    case 'H': return http::Method::head;
    case 'P': return http::Method::post;
    case 'U': return http::Method::put;
    case 'A': return http::Method::patch;
    case 'D': return http::Method::delete_;
    case 'O': return http::Method::options;
    default: return http::Method::other;
  }
}

// A state.db that knows no more than that there is one.
struct EmptyHistory {
  template <class Object>
  ipam::HistoryAnswer operator()(const ipam::AtQuery<Object>& query) const {
    return ipam::PieceAt<Object>{{}, query.to};
  }
  ipam::HistoryAnswer operator()(const ipam::HostsQuery& query) const {
    return ipam::PieceAt<ipam::Allocation>{{}, query.is_descending ? query.from : query.to};
  }
  ipam::HistoryAnswer operator()(const ipam::FormerClientsQuery&) const {
    return ipam::FoundClients();
  }
  ipam::HistoryAnswer operator()(const ipam::ClientSearchQuery&) const {
    return ipam::FoundClients{.next = {.is_done = true}};
  }
  ipam::HistoryAnswer operator()(const ipam::HostCountsQuery&) const {
    return ipam::HostCountsAt();
  }
  ipam::HistoryAnswer operator()(const ipam::RevisionQuery& query) const {
    const auto* const revision = std::get_if<ipam::Revision>(&query.at);
    return ipam::KnownRevision{revision ? *revision : ipam::Revision(7), 1, ipam::Revision(3)};
  }
  ipam::HistoryAnswer operator()(const ipam::AuditQuery&) const {
    return std::vector<ipam::AuditEntry>();
  }
  ipam::HistoryAnswer operator()(const ipam::SupersededQuery&) const {
    return std::vector<ipam::ObjectId>();
  }
  template <class Query>
  ipam::HistoryAnswer operator()(const Query&) const {
    return std::vector<ipam::Allocation>();
  }
};

struct Perform {
  static constexpr ipam::CommandVersion version = ipam::command_version_latest;
  ipam::StateMachine& state;

  api::Decided propose(const ipam::Command& command, bool is_dry_run) {
    const ipam::Revision revision(100);
    if (is_dry_run) return {state.preview(revision, 2000, command)};
    const auto decoded = ipam::decode_command(*ipam::encode(command, version));
    ASSERT(decoded && decoded->command == command);
    return {state.apply(revision, 2000, decoded->command).outcome, false, revision};
  }
  http::Response operator()(const api::Answer& answer) { return answer.response; }
  http::Response operator()(const api::Write& write) {
    return (*this)(api::Run{{}, api::start_of(write)});
  }
  http::Response operator()(const api::IssueToken& issue) {
    return (*this)(api::with_secret(issue, "ipam_0f"));
  }
  http::Response operator()(const api::Read& read) { return read.render(state); }
  ipam::HistoryAnswer answer_to(const ipam::HistoryQuery& query) const {
    if (std::holds_alternative<ipam::VerifyQuery>(query)) return ipam::Verification();
    if (std::holds_alternative<ipam::AuditQuery>(query)) return std::vector<ipam::AuditEntry>(1);
    std::vector<ipam::Allocation> allocations;
    state.for_each_allocation(
        [&](const ipam::Allocation& allocation) { allocations.push_back(allocation); });
    return allocations;
  }
  http::Response operator()(const api::Run& run) {
    api::PastPlans past_plans;
    const api::View view{state, ipam::Revision(100), ipam::Revision(50), past_plans, {}, version};
    api::Runner runner(run.start);
    std::string sent;
    while (true) {
      api::Effect effect = runner.next(view);
      if (auto* last = std::get_if<http::Response>(&effect)) {
        if (last->status == 200) last->body.insert(0, sent);
        return std::move(*last);
      }
      if (const auto* send = std::get_if<api::effect::Send>(&effect)) sent += send->piece.body;
      if (const auto* proposal = std::get_if<api::effect::Propose>(&effect))
        runner.provide(propose(*proposal->command, proposal->is_dry_run));
      if (const auto* ask = std::get_if<api::effect::Ask>(&effect))
        runner.provide(run.kind == api::Run::Kind::query ? answer_to(ask->query)
                                                         : std::visit(EmptyHistory(), ask->query));
    }
  }
  http::Response operator()(const api::Watch& watch) {
    return api::WatchHub(ipam::Revision(5)).watch(watch.since, ipam::Revision(100));
  }
  // The page is the shell's: something in its place, which is JSON as all other bodies.
  http::Response operator()(const api::ReadMetrics&) {
    http::Response page;
    page.body = "0";
    return page;
  }
  http::Response operator()(const api::ReadStatus& read) {
    api::NodeStatus status;
    status.cluster_mode = true;
    status.members.resize(1);
    return read.render(status);
  }
  http::Response operator()(const api::ChangeMembers& change) {
    ASSERT(change.node_id != 0 || change.action == api::MemberAction::lead);
    return change.render(api::MemberChangeResult::done, {});
  }
  http::Response operator()(const api::MakeBackup& make) {
    return make.render(
        std::unexpected(api::BackupFailure{api::BackupFailure::Reason::no_room, "full"}));
  }
  http::Response operator()(const api::UseServices& use) {
    api::ServiceTable table;
    http::Response response = use.perform(table, state, 2000);
    // Other nodes must accept every report that this node has accepted.
    if (const auto news = table.take_news(2000))
      ASSERT(api::decode_services(api::encode_services(*news)) == news);
    return response;
  }
  http::Response operator()(const api::AskProvider&) { return api::problem_sign_in_off(); }
  http::Response operator()(const api::CutLog& cut) { return cut.render({2, 1}); }
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  http::Request request;
  request.method = method_of(rest.front());
  rest.remove_prefix(1);
  request.path = "/" + take_line(rest);
  request.query = take_line(rest);
  std::string content_type = take_line(rest);
  for (const char* const name : {"If-None-Match", "If-Match", "Authorization"}) {
    const std::size_t tab = content_type.rfind('\t');
    if (tab == std::string::npos) continue;
    const std::string value = content_type.substr(tab + 1);
    if (value != "-") request.headers.push_back({name, value});  // A dash omits the header.
    content_type.resize(tab);
  }
  if (!content_type.empty()) request.headers.push_back({"Content-Type", std::move(content_type)});
  request.body = std::string(rest);

  ipam::StateMachine state;
  const ipam::CreateNetwork network{*ipam::parse_prefix("10.0.0.0/24"), "", {"Web"}};
  state.apply(ipam::Revision(1), 1000, {.body = network});
  const ipam::Allocate allocation{.network = ipam::NetworkId(1), .hostname = {}, .description = {},
                                  .tags = {}, .ttl_seconds = {}};
  state.apply(ipam::Revision(2), 1000, {.body = allocation});
  const ipam::Address reserved = *ipam::parse_address("10.0.0.7");
  const ipam::CreateReservation reservation{
      .network_id = ipam::NetworkId(1), .first = reserved, .last = reserved, .reason = {}};
  state.apply(ipam::Revision(3), 1000, {.body = reservation});
  // "Bearer t" is limited to the default VRF; who sends none may do everything.
  ipam::CreateToken token{"t", ipam::Role::editor, {ipam::vrf_default}, base::sha256("t"), {}, {}};
  state.apply(ipam::Revision(4), 1000, {.body = std::move(token)});
  state.apply(ipam::Revision(5), 1000, {.body = ipam::Observe{.sightings = {{reserved, 0, 2}}}});
  // "Bearer p" is a personal token of alice, and "session" stands for her cookie.
  state.apply(ipam::Revision(6), 1000,
              {.body = ipam::CreateGrant{.group = "*", .role = ipam::Role::allocator}});
  state.apply(ipam::Revision(7), 1000,
              {.body = ipam::SignIn{"issuer", "17", "alice", {}, base::sha256("s"), 60}});
  state.apply(ipam::Revision(8), 1000,
              {.body = ipam::CreatePersonalToken{"p", false, base::sha256("p"), 60},
               .token = ipam::TokenId(2)});
  const api::SignInRules rules{.is_required = request.header("Authorization") != nullptr,
                               .sessions = {"http://localhost", false, 60, 60, "issuer"}};
  for (http::Header& header : request.headers)
    if (header.name == "Authorization" && header.value == "session")
      header = {"Cookie", "ipam-session=s"};
  const bool is_netbox = netbox::has_path(request.path);
  const api::Identity identity = api::Authentication(rules, request).identify(state, 1000);
  const api::Action action =
      is_netbox ? netbox::route(request, identity) : api::route(request, identity, 1000);
  http::Response response = std::visit(Perform{state}, action.body);
  if (is_netbox) response = netbox::translated(std::move(response));
  response = http::with_rendered_body(std::move(response));
  ASSERT(response.status >= 200 && response.status < 600 && response.status != 500);
  if (response.stream) {
    bool is_more = response.body.empty();
    const auto take = [&](const http::BodySource::Piece& piece) {
      is_more = piece.after == http::BodySource::After::more;
    };
    while (is_more && !response.content_type.starts_with("text/event-stream"))
      response.stream->next(take);
    return 0;
  }
  ASSERT(response.body.empty() == (response.status == 204 || response.status == 304));
  if (!response.body.empty()) {
    boost::system::error_code ec;
    boost::json::parse(response.body, ec);
    ASSERT(!ec);
  }
  return 0;
}
