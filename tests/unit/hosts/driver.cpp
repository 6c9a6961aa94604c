#include "driver.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "api/auth/proxy_sign_in.hpp"
#include "ipam/index/access/permissions.hpp"
#include "ipam/model/versions.hpp"

namespace hosts {
namespace {

constexpr ipam::TimeMs hour_ms = 3'600'000;
constexpr ipam::TimeMs grace_ms = 24 * hour_ms;

http::Request request_of(const Generator& generator, const Parts& parts) {
  std::string target = generator.pattern;
  for (const std::string& id : {parts.id, parts.inner_id})
    if (const std::size_t begin = target.find('{'); begin != std::string::npos)
      target.replace(begin, target.find('}') + 1 - begin, id);
  if (!parts.query.empty()) target += "?" + parts.query;
  return api_test::request(generator.method, target,
                           parts.body.is_null() ? parts.file : json::serialize(parts.body));
}

// Lists the objects that appeared or disappeared, so that a reader of the trace can follow the ids.
std::string difference(const Plan& before, const Plan& after) {
  std::string text;
  const auto list = [&text](const auto& earlier, const auto& later) {
    for (const auto& [id, object] : later)
      if (!earlier.contains(id))
        text += fmt::format(" +{} ({})", ipam::to_string(id), ipam::display_name(object));
    for (const auto& [id, object] : earlier)
      if (!later.contains(id)) text += " -" + ipam::to_string(id);
  };
  list(before.vrfs, after.vrfs);
  list(before.networks, after.networks);
  list(before.allocations, after.allocations);
  list(before.reservations, after.reservations);
  list(before.vlans, after.vlans);
  list(before.labels, after.labels);
  list(before.custom_fields, after.custom_fields);
  for (const auto& [id, grant] : after.grants)
    if (!before.grants.contains(id)) text += " +" + ipam::to_string(id);
  return text;
}

std::string sender_prefix(const api::Caller& caller) {
  if (caller.is_person) return fmt::format("person in {}: ", fmt::join(caller.person_groups, ","));
  return caller.token ? caller.actor + ": " : "";
}

}  // namespace

const std::vector<Generator>& all_generators() {
  static const std::vector<Generator> all = [] {
    std::vector<Generator> generators = native_generators();
    std::ranges::copy(netbox_generators(), std::back_inserter(generators));
    return generators;
  }();
  return all;
}

Driver::Driver(std::uint64_t seed, ipam::CommandVersion version, Delegation delegation)
    : delegation_(delegation), server_(version), scene_{base::Random(seed)}, oracle_(version) {
  base::Random& random = scene_.random;
  scene_.has_delegation = delegation != Delegation::off;
  scene_.plan = server_.plan();
  scene_.space = *ipam::parse_prefix(random.chance(75) ? "10.0.0.0/27" : "2001:db8::/123");
  scene_.has_huge_networks = random.chance(15);
  // Without checks of grants, definitions would only end more runs before their rare faults.
  const bool has_fields =
      ipam::rules_of(version).has_custom_fields && delegation != Delegation::unchecked;
  // Each run favors a few routes, which makes long chains of their requests likely.
  std::uint64_t total = 0;
  for (const Generator& generator : all_generators()) {
    const bool is_about_fields = generator.route().contains("/custom-fields");
    if (is_about_fields ? has_fields : scene_.has_delegation || !generator.needs_delegation)
      total += generator.weight * api_test::one_of(random, {1U, 1U, 2U, 2U, 6U});
    weights_.push_back(total);
  }
}

void Driver::set_up() {
  exchange(api_test::post("vrfs", R"({"name":"blue"})"), {}, {});
  exchange(api_test::post("tokens", R"({"name":"team","role":"editor","vrfs":["blue"]})"), {}, {});
  send_until("POST /api/v1/networks", [this] { return scene_.plan->networks.size() >= 3; });
  if (scene_.has_delegation) set_up_delegation();
}

void Driver::set_up_delegation() {
  for (const char* const token :
       {R"({"name":"lab","role":"viewer","groups":["lab"]})",
        R"({"name":"ops","role":"allocator","vrfs":["blue"],"groups":["ops"]})"})
    exchange(api_test::post("tokens", token), {}, {});
  // Create a root network, so that subnets have settings to inherit. The request fails if a random
  // network already has this prefix.
  const json::object root{{"cidr", ipam::to_string(scene_.space)},
                          {"quarantine_seconds", 600},
                          {"metadata", {{"site", "oslo"}, {"tenant", "one"}}}};
  exchange(api_test::post("networks", json::serialize(root)), {}, {});
  send_until("POST /api/v1/grants", [this] { return scene_.plan->grants.size() >= 3; });
}

void Driver::send_until(const std::string& route, const std::function<bool()>& is_done) {
  const auto generator = std::ranges::find(all_generators(), route, &Generator::route);
  while (!is_done()) {
    try {
      send(*generator, {});
    } catch (const NothingToDraw&) {
      continue;
    }
  }
}

void Driver::step() {
  const std::uint64_t event = scene_.random.below(1000);
  if (event < 50) {
    pass_time();
  } else if (event < 65) {
    restart();
  } else if (event < 80) {
    note("backup");
    backup_ = checkpoint();
  } else if (event < 87 && backup_) {
    restore();
  } else {
    send_any();
  }
  try_forgotten_addresses();
}

void Driver::set_up(const std::vector<Operation>& plan) {
  scene_.space = {spot_at(0).address, 27};
  for (const Operation& operation : plan) {
    if (operation.text.starts_with("POST custom-fields") &&
        !ipam::rules_of(server_.world().version).has_custom_fields)
      continue;
    if (!perform(operation)) throw Violation("plan refused", last_request_);
    server_.world().now += 1000;
  }
}

void Driver::take_exports() {
  Exports exports{scene_.plan};
  for (const std::string format : export_formats) {
    const char* const options = format == "zone" ? "&zone=example.com&domain=example.com" : "";
    http::Response response =
        api_test::send(server_.world(), api_test::get("export?format=" + format + options));
    // A DHCP export is refused if no network has the tag dhcp.
    if (response.status == 200) exports.files[format] = std::move(response.body);
  }
  scene_.exports.push_back(std::make_shared<const Exports>(std::move(exports)));
}

bool Driver::perform(const Operation& operation,
                     const std::function<void(http::Request&, Intent&)>& edit) {
  last_operation_ = operation.text;
  last_warnings_ = {};
  Draw draw(scene_, {}, server_.world().now);
  if (operation.command) {
    note(operation.text);
    server_.apply(operation.command(draw));
    server_.world().now += draw.intent.clock_step_ms;
    judge({}, draw.intent, nullptr, true);
  } else {
    try {
      http::Request request = operation.request(draw);
      if (edit) edit(request, draw.intent);
      if (!exchange(request, {}, draw.intent)) return false;
    } catch (const NothingToDraw&) {
      return false;
    }
  }
  const Warnings warnings = last_warnings_;
  try_forgotten_addresses();
  last_warnings_ = warnings;
  return true;
}

void Driver::perform_any() {
  take_exports();
  std::swap(scene_.exports.back(), scene_.exports[scene_.random.below(scene_.exports.size())]);
  perform(api_test::one_of(scene_.random, all_operations()));
}

Driver::Checkpoint Driver::checkpoint() {
  return {server_.backup(), oracle_, scene_, server_.world().now, trace_};
}

void Driver::rewind(const Checkpoint& checkpoint) {
  if (server_.world().now != checkpoint.time || !server_.is_unchanged_since(checkpoint.data))
    server_.rewind(checkpoint.data);
  server_.world().now = checkpoint.time;
  oracle_ = checkpoint.oracle;
  scene_ = checkpoint.scene;
  trace_ = checkpoint.trace;
}

// Requests each address that the oracle considers protected but the server considers free. Random
// requests would rarely hit such an address. The server's records are used only to choose these
// requests, not to judge them.
void Driver::try_forgotten_addresses() {
  const api_test::World& world = server_.world();
  const auto request = [&](const char* path, const json::object& body, const Claim& claim) {
    exchange(api_test::post(path, json::serialize(body)), {}, {.claims = {{"lucky", claim}}});
  };
  for (const Spot& spot : oracle_.addresses().quarantined(world.now)) {
    if (world.state.quarantine_of(spot.address, spot.vrf) != nullptr) continue;
    request("/api/ipam/ip-addresses",
            {{"address", ipam::to_string(spot.address) + "/32"},
             {"vrf", spot.vrf.value()},
             {"dns_name", "lucky"}},
            {spot.address, of_stated_address});
  }
  for (const Spot& spot : oracle_.addresses().observed(world.now)) {
    const ipam::Network* const home = scene_.plan->network_of(spot);
    if (home == nullptr || world.state.observation(spot.address, spot.vrf)) continue;
    const std::string address = ipam::to_string(spot.address);
    request("allocations",
            {{"network_id", ipam::to_string(home->id)},
             {"range_start", address},
             {"range_end", address},
             {"hostname", "lucky"}},
            {});
  }
}

void Driver::send_any() {
  base::Random& random = scene_.random;
  while (true) {
    const auto chosen = std::ranges::upper_bound(weights_, random.below(weights_.back()));
    const Generator& generator =
        all_generators()[static_cast<std::size_t>(chosen - weights_.begin())];
    const api::Caller caller = any_caller();
    try {
      std::vector<std::string> fields;
      if (caller.is_limited() && delegation_ != Delegation::unchecked &&
          random.chance(caller.has_grants ? 10 : 30))
        std::ranges::copy(reference_fields(generator, caller), std::back_inserter(fields));
      const std::string field = fields.empty() ? "" : api_test::one_of(random, fields);
      if (send(generator, caller, field).has_succeeded) count_delegated_write(generator, caller);
      return;
    } catch (const NothingToDraw&) {
      continue;
    }
  }
}

// Counts the last write if it was allowed by a grant with a limited scope. Callers who have an
// editor grant without a scope are not counted, because their writes do not test scopes.
void Driver::count_delegated_write(const Generator& generator, const api::Caller& caller) {
  if (!has_changed_plan_ || !is_delegate(caller, *scene_.plan)) return;
  const char* role = "allocator";
  for (const Right& right : rights_of(caller, *scene_.plan)) {
    if (right.edits() && !right.is_scoped()) return;
    if (right.edits()) role = "editor";
  }
  ++delegated_writes_[fmt::format("{} {}", role, generator.route())];
  ++delegated_writes_[fmt::format("{} {}", role, caller.is_person ? "person" : "token")];
}

std::set<std::string> Driver::reference_fields(const Generator& generator,
                                               const api::Caller& caller) {
  Draw draw(scene_, caller, server_.world().now);
  generator.generate(draw);
  return draw.fields;
}

Driver::Result Driver::send(const Generator& generator, const api::Caller& caller,
                            const std::string& foreign_field) {
  base::Random& random = scene_.random;
  Draw draw(scene_, caller, server_.world().now, foreign_field);
  http::Request request = request_of(generator, generator.generate(draw));
  const Intent& intent = draw.intent;
  if (!foreign_field.empty() && !intent.has_foreign_reference) return {};
  last_operation_ = generator.route();
  if (intent.undoes && random.chance(25))
    return {undo_after_dry_run(request, caller, intent), intent.has_foreign_reference};
  if (random.chance(10) && !generator.pattern.ends_with("/tokens"))
    request = api_test::with_key(request, draw.unique_name("key"));
  // Decide whether other writes may run while this request is in flight. They may not if the
  // request refers to a foreign object, because they could give the caller access to it. They also
  // may not if the request reports observations, because the server evaluates a report before it
  // applies the command.
  const bool may_wait =
      !is_interleaving_ && !intent.has_foreign_reference && intent.sightings.empty();
  const auto others = [&] {
    note(fmt::format("the next writes overtake {}", generator.route()));
    is_interleaving_ = true;
    for (std::uint64_t count = random.between(1, 4); count > 0; --count) {
      if (random.chance(15))
        pass_time();
      else
        send_any();
    }
    is_interleaving_ = false;
    last_operation_ = generator.route();
  };
  const bool waits = may_wait && random.chance(15);
  if (waits) draw.intent.overtaken_after = server_.world().revision();
  return {exchange(request, caller, intent, waits ? std::function<void()>(others) : nullptr),
          intent.has_foreign_reference};
}

bool Driver::undo_after_dry_run(const http::Request& request, const api::Caller& caller,
                                const Intent& intent) {
  http::Request preview = request;
  preview.body = R"({"dry_run":true})";
  Intent of_preview = intent;
  of_preview.is_dry_run = true;
  const bool was_promised = exchange(preview, caller, of_preview);
  if (exchange(request, caller, intent) != was_promised)
    throw Violation("dry run differs from the undo", request.path);
  return was_promised;
}

bool Driver::exchange(const http::Request& request, const api::Caller& caller, const Intent& intent,
                      const std::function<void()>& meanwhile) {
  std::string line =
      fmt::format("{}{} {}{}{} {}", sender_prefix(caller), http::to_string(request.method),
                  request.path, request.query.empty() ? "" : "?", request.query,
                  request.body.starts_with("PK") ? "(a workbook)" : std::string_view(request.body));
  std::ranges::replace(line, '\n', ' ');
  last_request_ = line;
  const auto observation_at = [this](const Spot& spot) {
    return server_.world().state.observation(spot.address, spot.vrf);
  };
  std::map<Spot, std::optional<ipam::Observation>> known;
  for (const auto& [spot, time] : intent.sightings) known[spot] = observation_at(spot);
  const bool is_unchecked = delegation_ == Delegation::unchecked && caller.has_grants;
  const Server::Reply reply =
      server_.send(request, is_unchecked ? api::Caller() : caller, meanwhile);
  std::vector<Spot> recorded;
  for (const auto& [spot, observation] : known)
    if (observation_at(spot) != observation) recorded.push_back(spot);
  const http::Response& response = reply.response;
  last_request_ = fmt::format("{} -> {} {}", line, response.status, response.body);
  for (const http::Header& header : response.headers)
    if (header.name == "Warning") last_request_ += " " + header.value;
  if (response.status == 500) throw Violation("internal error", response.body);
  const bool has_succeeded = response.status < 300;
  const std::shared_ptr<const Plan> before = scene_.plan;
  const json::value body = response.body.empty() ? json::value() : json::parse(response.body);
  last_warnings_ = Warnings(response, body);
  Intent judged = intent;
  judged.chooses_subnets =
      request.path.ends_with("/subnets") || request.path.ends_with("/available-prefixes");
  judged.is_import = request.path.ends_with("/import") &&
                     ipam::rules_of(server_.world().version).imports_report_concerns;
  judge(caller, judged, body, has_succeeded, std::move(recorded), last_warnings_);
  if (!has_succeeded || intent.is_dry_run) return has_succeeded;
  std::ranges::copy(intent.sightings, std::back_inserter(scene_.sightings));
  if (!reply.has_revision) {
    note(line);
    return true;
  }
  const ipam::Revision revision = server_.world().revision();
  scene_.writes.push_back({revision, before, scene_.plan});
  if (judged.is_import && ipam::rules_of(server_.world().version).imports_spare_pools)
    scene_.writes.back().imported_at = server_.world().now;
  note(fmt::format("{} -> revision {}{}", line, revision.value(),
                   difference(*before, *scene_.plan)));
  return true;
}

void Driver::judge(const api::Caller& caller, const Intent& intent, const json::value& response,
                   bool has_succeeded, std::vector<Spot> recorded, const Warnings& warnings) {
  api_test::World& world = server_.world();
  const auto before = std::exchange(scene_.plan, server_.plan());
  if (has_succeeded)
    check_statistics(*scene_.plan, api_test::parsed(api_test::send(world, api_test::get("stats"))));
  has_changed_plan_ = has_succeeded && (!recorded.empty() || *before != *scene_.plan);
  oracle_.check(
      {caller, intent, response, *before, *scene_.plan, world.now, std::move(recorded), warnings},
      has_succeeded);
}

// Advances the time. Leases that are due are not always expired at once, because a real leader may
// be late.
void Driver::pass_time() {
  const ipam::TimeMs span = api_test::one_of<ipam::TimeMs>(
      scene_.random, {1000, 20'000, 31'000, 31'000, 31'000, 601'000, 601'000, 2 * hour_ms});
  const bool is_long = scene_.random.chance(4);
  pass_time(is_long ? 20 * 24 * hour_ms : span, scene_.random.chance(85));
}

void Driver::pass_time(ipam::TimeMs span_ms, bool expires) {
  api_test::World& world = server_.world();
  world.now += span_ms;
  const std::shared_ptr<const Plan> before = scene_.plan;
  if (expires) server_.apply(ipam::ExpireLeases());
  note(fmt::format("it is {}{}{}", ipam::to_rfc3339(world.now),
                   expires ? ", and leases expire" : "", difference(*before, *server_.plan())));
  judge({}, {}, nullptr, true);
}

void Driver::restart() {
  note("restart");
  server_.restart();
  judge({}, {}, nullptr, false);
}

void Driver::restore() {
  note("restore of the last backup");
  const std::shared_ptr<const Plan> lost = std::exchange(scene_.plan, backup_->scene.plan);
  for (auto& exports : scene_.exports)
    if (exports->plan != scene_.plan && !std::ranges::contains(backup_->scene.exports, exports))
      exports = std::make_shared<const Exports>(Exports{exports->plan, exports->files, true});
  server_.restore(backup_->data);
  oracle_ = backup_->oracle;
  oracle_.grant_grace(backup_->time, server_.world().now + grace_ms);
  judge({}, {}, nullptr, true);
  scan(*lost);
  backup_.reset();
}

// Reports the hosts of the `lost` plan as observations. This imitates the scan that the manual
// recommends after a restore, because the backup lacks the newer hosts.
void Driver::scan(const Plan& lost) {
  for (const auto& [vrf, unused] : backup_->scene.plan->vrfs) {
    Intent intent;
    json::array seen;
    for (const auto& [id, allocation] : lost.allocations)
      for (const Spot& spot : lost.spots_of(allocation)) {
        if (spot.vrf != vrf) continue;
        intent.sightings.emplace_back(spot, server_.world().now);
        seen.push_back(json::object{{"ip", ipam::to_string(spot.address)}});
      }
    if (seen.empty()) continue;
    const json::object body{{"hosts", seen}, {"vrf", ipam::to_string(vrf)}, {"trust", true}};
    exchange(api_test::post("observations", json::serialize(body)), {}, intent);
  }
}

api::Caller Driver::limited_caller() {
  const auto& tokens = scene_.plan->tokens;
  if (tokens.empty()) return {};
  const auto index = static_cast<std::ptrdiff_t>(scene_.random.below(tokens.size()));
  const ipam::Token& token = std::next(tokens.begin(), index)->second;
  api::Caller caller{token.name, token.role, token.vrfs, token.id};
  if (ipam::needs_permissions(token)) caller.take_permissions(server_.world().state);
  return caller;
}

api::Caller Driver::any_caller() {
  base::Random& random = scene_.random;
  if (!scene_.has_delegation) return random.chance(20) ? limited_caller() : api::Caller();
  if (random.chance(35)) return {};
  return random.chance(45) ? limited_caller() : person().value_or(api::Caller());
}

// Returns a person in random groups, or nullopt if the server denies access to those groups.
std::optional<api::Caller> Driver::person() {
  const api::ProxyRules rules{.groups = {{"staff", "team"}}};
  const char* const groups = api_test::one_of<const char*>(
      scene_.random, {"lab", "lab", "ops", "ops", "lab,ops", "lab,ops", "staff,lab", "guests"});
  http::Request request = api_test::get("whoami");
  request.headers = {{rules.user_header, "pat"}, {rules.groups_header, groups}};
  const api_test::World& world = server_.world();
  const auto identity = api::signed_in_by_proxy(rules, request, world.state, {world.now, {}});
  const auto* const caller = std::get_if<api::Caller>(&identity.value());
  return caller != nullptr ? std::optional(*caller) : std::nullopt;
}

void Driver::note(const std::string& event) {
  trace_ += event + "\n";
  last_request_.clear();
}

std::string Driver::trace() const { return trace_ + last_request_; }

}  // namespace hosts
