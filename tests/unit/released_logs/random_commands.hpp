// Draws random commands of every kind for one state machine. A command that its version cannot
// encode is drawn again, so the functions that fill commands need not know the versions of fields.
#pragma once

#include <algorithm>
#include <utility>

#include "../unsaved_records.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/imports/cells.hpp"
#include "log_file.hpp"
#include "random_values.hpp"

namespace released_logs {

class RandomCommands : RandomValues {
 public:
  RandomCommands(const StateMachine& state, base::Random& random) : RandomValues(state, random) {
    add<Allocate>(28);
    add<CreateNetwork, UpdateNetwork, Release, ExpireLeases, Transaction, Import, Undo>(8);
    add<UpdateAllocation, CreateReservation, DeleteNetwork, Observe, CreateGrant>(4);
    add<RenewLease, CarveNetworks, SplitNetwork, MergeNetworks, UpdateReservation, CreateToken,
        DeleteReservation, CreateVlan, UpdateVlan, CreateLabel, UpdateLabel, SignIn>(3);
    add<CreateVrf, UpdateVrf, DeleteVrf, RevokeToken, TouchTokens, RecordEvent, AdvanceClock,
        ReleaseNetwork, StepClock, RecordRefusal, DeleteVlan, DeleteLabel, ForgetObservations,
        CutAudit, SaveRecords, DeleteGrant, CreatePersonalToken, RevokeOwnToken, RevokePerson,
        RequireAuthentication>(1);
    add<CreateCustomField, UpdateCustomField, DeleteCustomField, ForgetVacated>(2);
    add<FollowDirectory, Observe>(4);
  }

  Command next(CommandVersion version) {
    const bool is_upgrade = std::exchange(version_, version) != version;
    if (is_upgrade && has_kind(SaveRecords()) && chance(70)) return {.body = make<SaveRecords>()};
    if (state_.network_count() < 2) return {.body = make<CreateNetwork>()};
    if (!keyed_.empty() && chance(4)) {
      Command retry = chance(60) ? keyed_.back() : pick(keyed_);
      if (chance(15)) ++retry.idempotency.request_hash;
      return retry;
    }
    const CommandBody body = any_body();
    Command command = with_header(body);
    while (!encode(command, version)) command = with_header(body);
    if (!command.idempotency.key.empty()) keyed_.push_back(command);
    return command;
  }

  // Must be called after each command that the state machine has applied.
  void learn(Revision revision, const Applied& applied) {
    const Objects before = std::exchange(objects_, {});
    PlanKinds::for_each([&]<class Record>() {
      const std::uint64_t end = state_.counters().*id_counter<IdOfRecord<Record>>;
      for (ObjectId id{object_kind<Record>(), 1}; id.number < end; ++id.number) {
        // An import from NetBox continues at a multiple of the step, and a run uses few ids.
        if (id.number % spare_ids_step == 2000) id.number += spare_ids_step - 2000;
        if (const auto object = state_.find(id)) objects_.emplace(id, *object);
      }
    });
    if (revision.value() > 1 && before != objects_)
      writes_.push_back({revision, now(), before, objects_});
    AuditCut cut;
    for (const Change& change : applied.changes)
      if (const auto* last = std::get_if<AuditAppended>(&change))
        cut = {last->entry.id, revision, last->entry.timestamp, last->entry.hash};
    if (cut.id) cuts_.push_back(cut);
    if (revision.value() % 50 == 1)
      boot_ = {revision, now(), AllocationId(state_.counters().next_allocation), 600'000};
  }

 private:
  using Maker = CommandBody (RandomCommands::*)();
  struct Write {
    Revision revision;
    TimeMs time = 0;
    Objects before;
    Objects after;
  };

  template <class... Bodies>
  void add(std::size_t weight) {
    (makers_.insert(makers_.end(), weight, &RandomCommands::make<Bodies>), ...);
  }
  bool has_kind(const CommandBody& body) const {
    return body.index() < kind_counts.at(version_ - 1U);
  }
  template <class Body>
  CommandBody make() {
    if (!has_kind(Body())) return any_body();
    while (true) {
      Body body{};
      fill(body);
      if (encode({.body = body}, version_)) return body;
    }
  }
  CommandBody any_body() { return (this->*pick(makers_))(); }
  const Write& recent_write(std::size_t age_max) {
    return writes_.at(writes_.size() - number(1, std::min(writes_.size(), age_max)));
  }

  Command with_header(const CommandBody& body) {
    Command command{.actor = "client", .body = body};
    if (std::holds_alternative<CreatePersonalToken>(body) ||
        std::holds_alternative<RevokeOwnToken>(body))
      command.token = token(true);
    else if (state_.counters().next_token > 1 && chance(20))
      command.token = token(has_kind(SignIn()) && chance(30));
    else if (state_.counters().next_grant > 1 && chance(15))
      command.groups = {group()};
    if (chance(30))
      command.idempotency = {"key-" + std::to_string(keyed_.size()), 1, 60 + seconds(),
                             chance(3) ? 5U : 0U};
    if (const auto revision = expected_revision(body)) command.precondition = {{*revision}};
    if (chance(10)) command.boot_guard = boot_;
    if (chance(10)) command.message = "CHG-7";
    return command;
  }
  std::optional<Revision> expected_revision(const CommandBody& body) {
    std::optional<PlanObject> object;
    if (const auto* edit = std::get_if<UpdateNetwork>(&body))
      object = state_.find(object_id_of(edit->id));
    if (const auto* release = std::get_if<Release>(&body))
      object = state_.find(object_id_of(release->id));
    if (!object || chance(85)) return std::nullopt;
    return chance(70) ? revision_of(*object) : Revision(1);
  }

  // ---- VRFs and networks ----
  void fill(CreateVrf& it) { it = {name(), text()}; }
  void fill(UpdateVrf& it) {
    it.vrf = id<Vrf>();
    if (chance(50)) it.name = name();
    if (chance(50)) it.description = text();
  }
  void fill(DeleteVrf& it) { it.vrf = id<Vrf>(); }
  void fill(CreateNetwork& it) {
    it = {prefix(), text(), tags(), chance(50) ? seconds() : 0, vrf()};
    NetworkExtras extras;
    if (chance(15)) extras.status = number<NetworkStatus>(1, 4);
    if (chance(30)) extras.strategy = number<Strategy>(1, 5);
    if (chance(25)) extras.gateway = address_in(it.prefix);
    if (chance(20)) extras.gateway = usable_range(it.prefix, false).last;
    if (chance(30)) extras.threshold_percent = number(1, 60);
    if (chance(10)) extras.comments = text();
    extras.is_pool = chance(10);
    extras.metadata = metadata();
    it.extras = extras;
    it.states_quarantine = it.quarantine_seconds == 0 && chance(50);
    if (chance(10)) it.vlan = id<Vlan>();
    if (chance(50)) it.like = model();
    if (!it.like || chance(15)) return;
    // A copy needs a free block, and has the size of its model or twice that size.
    it.prefix = {space_.base, prefix_of(it.like->id).length - pick<int>({0, 0, 1})};
    it.prefix.base.value += 4096 * number(1, 15);
    it.prefix.base.value &= it.prefix.mask();
    NetworkExtras own;
    own.metadata = metadata();
    if (chance(50)) own.metadata["dhcp.dns"] = "198.51.100.53";
    if (chance(80)) it.extras = own;
  }
  NetworkModel model() {
    NetworkModel it{id<Network>()};
    if (chance(15)) it = {.prefix = prefix_of(it.id)};
    for (bool* const is_own :
         {&it.has_own_tags, &it.has_own_gateway, &it.has_own_vlan, &it.has_own_status,
          &it.has_own_strategy, &it.has_own_quarantine, &it.has_own_threshold, &it.has_own_pool})
      *is_own = chance(10);
    return it;
  }
  void fill_edit(auto& it, std::optional<std::string>& description) {
    if (chance(30)) description = text();
    if (chance(30)) it.tags = tags();
    if (chance(30)) it.metadata = patch();
  }
  void fill(UpdateNetwork& it) {
    it.id = id<Network>();
    fill_edit(it, it.description);
    if (chance(10)) it.status = number<NetworkStatus>(1, 4);
    if (chance(10)) it.strategy = number<Strategy>(1, 5);
    if (chance(10)) it.gateway.emplace();
    if (chance(10)) it.gateway = address_in(prefix_of(it.id));
    if (chance(15)) it.quarantine_seconds = chance(70) ? seconds() : 0;
    if (chance(10)) it.threshold_percent = number(0, 110);
    if (chance(25)) it.prefix = prefix_around(address_in(prefix_of(it.id)));
    if (chance(15)) it.vrf = id<Vrf>();
    if (chance(10)) it.is_pool = chance(50);
    if (chance(5)) it.comments = text();
    if (chance(10)) it.vlan = id<Vlan>();
    if (!it.gateway && chance(10)) it.gateway_position = number<GatewayPosition>(1, 2);
  }
  void fill(CarveNetworks& it) {
    const NetworkId parent = id<Network>();
    it = {parent, longer_length(parent), number(1, 2), number<CarveStrategy>(1, 2), text(), tags()};
    it.metadata = metadata();
    if (chance(10)) it.vlan = id<Vlan>();
    if (chance(20)) it.gateway = number<GatewayPosition>(1, 2);
    if (chance(20)) it.where = selector();
    if (it.where) it.parent = {};
    it.reuses = chance(50);
    if (chance(30)) it.like = model();
    if (it.like && chance(60)) it.prefix_length = 0;
  }
  void fill(SplitNetwork& it) {
    it.id = id<Network>();
    it.prefix_length = longer_length(it.id);
  }
  void fill(MergeNetworks& it) {
    it.ids = {id<Network>(), id<Network>()};
    for (const Network& network : all<Network>()) {
      Prefix half = network.prefix;
      half.base.value ^= half.last().value - half.base.value + 1;
      const Network* const other = state_.network(half, network.vrf);
      if (other != nullptr && chance(40)) it.ids = {network.id, other->id};
    }
  }
  void fill(DeleteNetwork& it) { it = {id<Network>(), chance(50)}; }

  // ---- allocations and reservations ----
  AllocateOptions options_in(const Prefix& network) {
    AllocateOptions it;
    if (chance(35)) {
      it.ip = address_in(network);
      it.force = chance(30);
      if (chance(40)) it.adopts = chance(50);
      if (chance(30))
        it.overrides = {chance(50), chance(50), chance(50), chance(50), chance(50), chance(50)};
    } else {
      const Address address = address_in(network);
      if (chance(10)) it.range_start = address;
      if (chance(10)) it.range_end = after(address, 6);
      if (chance(10)) it.exclude.push_back({address, after(address, 3)});
      if (chance(10)) it.align = number(2, 4);
      if (chance(30)) it.strategy = number<Strategy>(1, 5);
      it.scattered = chance(10);
    }
    it.unique_hostname = chance(5);
    it.reuses = chance(25);
    if (chance(40)) it.owner = chance(90) ? group() : "cni/node";
    if (chance(25)) it.metadata = metadata();
    if (chance(5)) it.name = name();
    if (chance(5)) it.expires_at = deadline();
    return it;
  }
  void fill(Allocate& it) {
    const Reservation pool = chance(5) ? pick(all<Reservation>()) : Reservation();
    const NetworkId network = pool.id ? pool.network_id : id<Network>();
    it = {network, chance(80) ? 1 : number(0, 4), hostname(), text(), tags(), {}};
    if (chance(45)) it.ttl_seconds = seconds();
    AllocateOptions options = chance(75) ? options_in(prefix_of(network)) : AllocateOptions();
    options.reservation = pool.id;
    it.options = options;
    if (chance(10)) {
      it.network = prefix_of(network);
      it.vrf = vrf();
    } else if (chance(10)) {
      it.network = NetworkId();
      it.where = selector();
      if (chance(50)) options.metadata["tenant"] = name();
      it.options = options;
    }
  }
  void fill_target(auto& it) {
    it.id = id<Allocation>();
    if (chance(10)) it.fence = fence_of(it.id) + number(0, 1);
  }
  void fill(Release& it) { fill_target(it); }
  void fill(RenewLease& it) {
    fill_target(it);
    it.ttl_seconds = seconds();
  }
  void fill(UpdateAllocation& it) {
    fill_target(it);
    fill_edit(it, it.description);
    if (chance(40)) it.hostname = hostname();
    it.unique_hostname = it.hostname && chance(30);
    for (const Attribute& attribute : attributes)
      if (chance(15)) it.attributes[attribute.member] = text();
    if (chance(10)) it.expires_at.emplace();
    if (chance(20)) it.expires_at = deadline();
    if (chance(5)) it.expires_at = now() - 1000;
    if (chance(15)) it.ttl_seconds = seconds();
  }
  void fill(ReleaseNetwork& it) { it.id = id<Network>(); }
  void fill(CreateReservation& it) {
    const NetworkId network = id<Network>();
    const Address first = address_in(prefix_of(network));
    it = {network, first, after(first, 3), text(), tags(), metadata()};
    if (chance(40)) it.tags = {"dhcp"};
    if (chance(60)) return;
    // A copy of another size moves the reservations that adjoin at the end of its model.
    it.last = prefix_of(network).last();
    it.last.value -= number(1, 2);
    it.first = it.last;
  }
  void fill(UpdateReservation& it) {
    it.id = id<Reservation>();
    fill_edit(it, it.reason);
    const Reservation* const reservation = state_.reservation(it.id);
    if (reservation != nullptr && chance(30)) it.first = after(reservation->first, 1);
    if (reservation != nullptr && chance(30)) it.last = after(reservation->first, 4);
    if (chance(20)) it.destination = id<Network>();
    it.ignores_leases = chance(25);
  }
  void fill(DeleteReservation& it) {
    it = {id<Reservation>(), chance(10) ? id<Network>() : NetworkId(), chance(25)};
  }

  // ---- VLANs, labels, custom fields and observations ----
  void fill(CreateVlan& it) {
    it = {chance(60) ? name() : "", number(0, 3), {}, text(), number<VlanStatus>(1, 3)};
    if (it.vid == 0 && chance(50)) it.ranges.push_back({2, 3});
    if (chance(40)) it.metadata = metadata();
    it.tags = tags();
  }
  void fill(UpdateVlan& it) {
    it.id = id<Vlan>();
    fill_edit(it, it.description);
    if (chance(25)) it.group = name();
    if (chance(30)) it.vid = number(0, 5);
    if (chance(30)) it.name = text();
    if (chance(10)) it.status = number<VlanStatus>(1, 3);
  }
  void fill(DeleteVlan& it) { it.id = id<Vlan>(); }
  void fill(CreateLabel& it) {
    it = {number<LabelKind>(1, 5), name(), chance(20) ? name() : "", text(), metadata()};
  }
  void fill(UpdateLabel& it) {
    it.id = id<Label>();
    if (chance(50)) it.name = name();
    if (chance(15)) it.slug = text();
    if (chance(20)) it.description = text();
    if (chance(20)) it.metadata = patch();
    if (chance(40)) it = {.id = it.id, .into = id<Label>()};
  }
  void fill(DeleteLabel& it) { it.id = id<Label>(); }
  void fill(CreateCustomField& it) {
    it = {.key = field_key(), .kinds = field_kinds(), .is_required = chance(40)};
    it.description = text();
    if (chance(30)) {
      it.key = pick({"hostname", "owner", "mac", "site", "description", "vlan"});
      if (chance(90)) return;
    }
    it.type = number<FieldType>(1, 5);
    if (it.type == FieldType::choice) it.choices = {"prod", field_value()};
    if (chance(40)) it.default_value = field_value();
    it.label = text();
    it.has_column = chance(30);
    it.is_inherited = chance(40);
    if (it.is_inherited && chance(80)) it.kinds = {"network", "allocation"};
    it.is_loose = chance(15);
    it.is_multiple = chance(15);
  }
  void fill(UpdateCustomField& it) {
    it.id = id<CustomField>();
    if (chance(25)) it.kinds = field_kinds();
    if (chance(25)) it.type = number<FieldType>(1, 5);
    if (it.type || chance(10)) it.choices.emplace();
    if (it.type == FieldType::choice) *it.choices = {"prod", field_value()};
    if (chance(50)) it.is_required = chance(40);
    if (chance(25)) it.default_value = field_value();
    if (chance(20)) it.label = text();
    if (chance(20)) it.description = text();
    if (chance(20)) it.has_column = chance(50);
    if (chance(20)) it.is_inherited = chance(70);
    if (chance(10)) it.is_loose = chance(50);
    if (chance(10)) it.is_multiple = chance(50);
  }
  void fill(DeleteCustomField& it) { it.id = id<CustomField>(); }
  Day report_day() { return day_of(now()) + 1 - pick<Day>({0, 1, 1, 1, 2, 31, 32}); }
  // Prefers the addresses of recent hosts, some of which have been released since.
  Address reported_address() {
    if (!writes_.empty() && chance(50))
      for (const auto& [id, object] : recent_write(30).before)
        if (const auto* host = std::get_if<Allocation>(&object); host != nullptr && chance(30))
          return host->first;
    return address_in(prefix_of(id<Network>()));
  }
  void fill(Observe& it) {
    it.vrf = vrf();
    for (auto left = number(1, 6); left > 0; --left)
      it.sightings.push_back(
          {reported_address(), report_day(), number(0, 3), hostname(), chance(25)});
    if (chance(75)) add_evidence(it);
  }
  void add_evidence(Observe& it) {
    for (Sighting& sighting : it.sightings) {
      sighting.evidence = number<Evidence>(1, 3);
      if (chance(10)) sighting.rival = number(1, 3);
    }
    for (auto left = number(0, 4); left > 0; --left)
      it.absences.push_back({reported_address(), report_day(), number<EvidenceSet>(1, 15)});
    if (chance(50)) it.pools.push_back({id<Network>(), {report_day(), chance(50), number(0, 5)}});
    if (const Reservation pool = pick(all<Reservation>()); is_dhcp_pool(pool)) {
      for (const Address& ip : {pool.first, pool.last})
        it.sightings.push_back({ip, day_of(now()), number(1, 3), hostname(), true});
      it.pools = {{pool.network_id, {day_of(now()), true, number(2, 5)}}};
    }
    if (!writes_.empty() && chance(40)) it.began_at = recent_write(10).revision;
  }
  void fill(ForgetObservations& it) { it = {vrf(), prefix()}; }
  void fill(ForgetVacated& it) {
    const Prefix network = prefix_of(id<Network>());
    const Address first = address_in(network);
    it = {vrf(), {network.base, network.last()}};
    if (chance(50)) it.within = {first, after(first, 6)};
  }

  // ---- commands that change several objects ----
  // Moves one or two hosts, with the operations in any order, and may allocate where they were.
  void add_moves(Transaction& it) {
    Allocation host;
    for (auto left = number(1, 2); left > 0; --left) {
      host = pick(all<Allocation>());
      AllocateOptions options;
      if (chance(80)) static_cast<AllocationExtras&>(options) = host.extras.value_or_default();
      const Allocate copy{id<Network>(), 1, host.hostname, host.description, host.tags, {},
                          options};
      const Release release{.id = host.id, .is_move = chance(40)};
      for (const CommandBody& body : {CommandBody(copy), CommandBody(release)})
        it.operations.insert(it.operations.begin() + number(0, it.operations.size()),
                             Operation{body, {}});
    }
    if (chance(50))
      it.operations.push_back({Allocate{host.network_id, 1, hostname(), text(), tags(), {}}, {}});
  }
  void fill(Transaction& it) {
    it.omits_results = chance(20);
    if (chance(35)) {
      add_moves(it);
    } else if (chance(30)) {
      it.operations.push_back({make<CreateNetwork>(), {}});
      it.operations.push_back(
          {make<Allocate>(), {{OperationField::network_id, 0, ResultField::id}}});
    }
    for (const std::size_t count = number(1, 3); it.operations.size() < count;) {
      const CommandBody body = any_body();
      if (!traits_of(body).in_transaction) continue;
      Operation operation{body, {}, expected_revision(body)};
      if (!it.operations.empty() && chance(15))
        operation.references = {{number<OperationField>(1, 6), 0, number<ResultField>(1, 5)}};
      it.operations.push_back(operation);
    }
  }
  CommandBody host_row(const Address& ip) {
    AllocateOptions options;
    options.ip = ip;
    options.force = chance(50);
    options.metadata = metadata();
    if (chance(40)) options.overrides = overrides_of_records;
    if (chance(20)) options.expires_at = deadline();
    return Allocate{NetworkId(), 1, hostname(), text(), tags(), {}, options, vrf()};
  }
  void fill(Import& it) {
    it.on_conflict = number<OnConflict>(1, 3);
    it.is_strict = chance(15);
    const auto add_row = [&](const CommandBody& body) { it.rows.push_back({body, {}}); };
    if (chance(10)) add_row(make<CreateVrf>());
    if (has_kind(CreateCustomField()) && chance(10)) add_row(make<CreateCustomField>());
    if (has_kind(CreateLabel()) && chance(15)) add_row(make<CreateLabel>());
    if (has_kind(CreateVlan()) && chance(15)) add_row(make<CreateVlan>());
    if (chance(40)) add_row(make<CreateNetwork>());
    if (chance(25)) {
      add_row(make<CreateReservation>());
      std::get<CreateReservation>(it.rows.back().body).network_id = {};
    }
    for (auto left = number(1, 2); left > 0; --left)
      add_row(host_row(address_in(prefix_of(id<Network>()))));
    if (chance(40)) it.terms.resize(it.rows.size());
    for (RowTerms& terms : it.terms) {
      if (chance(15)) terms.network = prefix();
      if (chance(40)) terms.resets = {pick({"description", "tags", "metadata", "metadata.site"})};
      if (chance(30)) terms.encoded_hints = {pick({"description", "hostname", "metadata.mac"})};
      if (chance(15)) terms.encoded_hints.push_back(pick({"gateway", "tags", "expires_at"}));
      if (chance(10)) terms.resets.emplace_back("expires_at");
      terms.is_generated = chance(30);
      if (chance(1)) terms.netbox_id = NetboxId{number(1, 200), chance(10)};
      if (terms.netbox_id) terms.highest_netbox_id = 200;
      if (chance(5)) terms.encoded_hints.emplace_back("only_prefix");
      if (chance(25)) terms.encoded_hints.push_back(pick({"zone", "other_ipam"}));
      if (chance(15)) terms.encoded_hints.push_back(pick({"revision=reused", "holder=imported"}));
      if (chance(10)) terms.resets.emplace_back("status");
      if (chance(10)) terms.resets.push_back("metadata." + field_key());
      terms.is_status_stated = chance(10);
      terms.excuses_own_cells = chance(10);
      if (chance(15)) terms.own = {{"description", text()}, {"hostname", hostname()}};
      if (chance(5)) terms.rivals = {{field_key(), field_value()}};
    }
    if (!writes_.empty() && chance(40)) add_exported_rows(it);
    if (chance(30)) add_dhcp_rows(it);
    if (chance(50)) add_returning_host(it);
    if (chance(25)) add_other_host(it);
    if (chance(25)) add_host_with_gateway(it);
    if (has_kind(CreateLabel()) && chance(10)) {
      it.terms.resize(it.rows.size());
      add_row(make<CreateLabel>());
      it.terms.push_back({.netbox_id = NetboxId{number(1, 5)}, .highest_netbox_id = 5});
    }
  }
  // Adds what a DHCP server may say about existing objects: another router and a larger pool.
  void add_dhcp_rows(Import& it) {
    it.terms.resize(it.rows.size());
    const Network network = pick(all<Network>());
    CreateNetwork row{network.prefix, "", {}, 0, network.vrf};
    NetworkExtras extras;
    extras.gateway = address_in(network.prefix);
    row.extras = extras;
    it.rows.push_back({row, {}});
    it.terms.push_back({.is_generated = chance(70)});
    if (chance(30)) it.terms.back().encoded_hints = {"gateway"};
    if (const Reservation pool = pick(all<Reservation>()); pool.id) {
      it.rows.push_back({range_row(pool), {}});
      it.terms.push_back({.is_generated = chance(50)});
      it.rows.push_back({host_row(pool.first), {}});
      it.terms.emplace_back();
    }
  }
  CommandBody range_row(const Reservation& range) {
    return CreateReservation{{}, range.first, after(range.last, 2), text(), range.tags, metadata()};
  }
  void add_returning_host(Import& it) {
    for (Address ip = space_.base; ip.value <= space_.last().value; ++ip.value) {
      const auto* const quarantine = state_.quarantine_of(ip, vrf_default);
      if (quarantine == nullptr) continue;
      it.terms.resize(it.rows.size());
      it.rows.push_back({host_row(ip), {}});
      it.terms.push_back(
          {.former_holder = chance(80) ? quarantine->allocation_id : any_id<AllocationId>()});
      if (chance(40)) it.terms.back().encoded_hints = {"expires_at"};  // It is a DHCP lease.
      return;
    }
  }
  // Adds a row with another hostname and another MAC address than the holder of its address.
  void add_other_host(Import& it) {
    for (const Allocation& host : all<Allocation>()) {
      if (host.hostname.empty() || find_value(metadata_of(host), "mac") == nullptr) continue;
      AllocateOptions options;
      options.ip = host.first;
      options.metadata = {{"mac", "00:00:00:00:00:03"}};
      it.terms.resize(it.rows.size());
      it.rows.push_back({Allocate{NetworkId(), 1, "other", "", {}, {}, options, vrf()}, {}});
      it.terms.emplace_back();
      if (chance(25)) it.terms.back().encoded_hints = {"other_ipam"};
      return;
    }
  }
  void add_host_with_gateway(Import& it) {
    const Prefix network = prefix_of(id<Network>());
    it.terms.resize(it.rows.size());
    it.rows.push_back({host_row(address_in(network)), {}});
    it.terms.emplace_back().encoded_hints = {"network_gateway=" + to_string(address_in(network))};
  }
  // Adds edited rows of an export that was made after one of the recent writes.
  void add_exported_rows(Import& it) {
    it.terms.resize(it.rows.size());
    for (const auto& [id, object] : recent_write(20).after) {
      if (chance(75)) continue;
      RowTerms terms{.is_from_here = chance(80)};
      if (const auto* network = std::get_if<Network>(&object)) {
        terms.stamp = export_stamp_of(*network);
        it.rows.push_back(
            {CreateNetwork{network->prefix, text(), tags(), seconds(), network->vrf}, {}});
      } else if (const auto* host = std::get_if<Allocation>(&object)) {
        terms.stamp = export_stamp_of(*host);
        it.rows.push_back({host_row(host->first), {}});
      } else if (const auto* range = std::get_if<Reservation>(&object)) {
        terms.stamp = export_stamp_of(*range);
        it.rows.push_back({range_row(*range), {}});
      }
      if (!terms.stamp) continue;
      if (it.on_conflict != OnConflict::fail && chance(80)) {
        Cells& seen = terms.seen.emplace();
        for (const CellDifference& cell : differing_cells(object, it.rows.back().body, terms))
          seen.emplace(cell.name, cell.held);
        if (chance(20)) terms.own = seen;
      }
      it.terms.push_back(terms);
    }
  }
  void fill(Undo& it) {
    const Write& write = recent_write(chance(60) ? 3 : 30);
    it = {write.revision, write.time};
    for (const auto& [id, earlier] : write.before) {
      if (is_implied(earlier)) continue;
      const auto later = write.after.find(id);
      if (later == write.after.end()) {
        it.reversals.push_back({id, {}, earlier});
      } else if (later->second != earlier) {
        it.reversals.push_back({id, revision_of(later->second), earlier});
        it.reversals.back().later = later->second;
      } else if (id.kind != ObjectKind::vrf && id.kind != ObjectKind::allocation &&
                 state_.find(id) != earlier) {
        it.surroundings.push_back(earlier);
      }
    }
    for (const auto& [id, created] : write.after)
      if (!write.before.contains(id) && !is_implied(created))
        it.reversals.push_back({id, revision_of(created)});
    if (version_ < 8 || chance(40)) return;
    for (const Reversal& one : it.reversals)
      if (!one.earlier && one.id.kind == ObjectKind::allocation)
        it.imported_hosts.emplace_back(one.id.number);
  }

  // ---- tokens, grants and people ----
  void fill(CreateToken& it) {
    it = {name(), chance(50) ? Role::editor : number<Role>(1, 5), {}, hash()};
    if (chance(50)) it.vrfs = {vrf()};
    if (chance(20)) it.ttl_seconds = seconds();
    if (chance(10)) it.expires_at = deadline();
    if (chance(40)) it.groups = {group()};
  }
  void fill(RevokeToken& it) {
    it.token = chance(50) ? TokenReference(token(false)) : TokenReference(name());
  }
  void fill(TouchTokens& it) { it.tokens = {token(false), token(true)}; }
  void fill(CreateGrant& it) {
    it.group = chance(90) ? group() : std::string(everybody_group);
    it.role = pick<Role>({Role::editor, Role::editor, Role::allocator, number<Role>(1, 5)});
    if (chance(30)) it.vrfs = {vrf()};
    if (chance(70)) it.within = prefix();
    if (chance(30)) it.site = name();
    if (chance(10)) it.tenant = name();
  }
  void fill(DeleteGrant& it) { it.grant = any_id<GrantId>(); }
  void fill(SignIn& it) {
    it = {issuer(), person(), chance(90) ? person() : "", {group()}, hash(),
          10 * std::uint64_t{seconds()}};
  }
  void fill(CreatePersonalToken& it) { it = {name(), chance(30), hash(), seconds()}; }
  void fill(RevokeOwnToken& it) { it.token = token(true); }
  void fill(RevokePerson& it) { it.name = person(); }

  // ---- commands that the server proposes ----
  void fill(ExpireLeases& it) {
    if (chance(25)) it.due_by = now() - 1000 * TimeMs{seconds()};
    if (chance(75)) return;
    it.grace_ms = 1000 * seconds();
    it.created_before = any_id<AllocationId>();
    if (chance(30)) it.changed_after = pick(all<Allocation>()).revision;
  }
  void fill(RequireAuthentication&) {}
  void fill(FollowDirectory& it) {
    const auto account = [&] { return number<AccountState>(0, chance(50) ? 0 : 3); };
    it.issuer = issuer();
    if (!writes_.empty()) it.as_of = recent_write(5).revision;
    state_.for_each_token([&](const Token& one) {
      if (one.owner && chance(40))
        it.accounts.push_back(
            {one.owner->identity, account(), pick({"", person(), name()}), {group()}});
    });
    if (chance(50)) it.creators.push_back({token(false), person(), account()});
    if (chance(50))
      it.groups.push_back({any_id<GrantId>(), {chance(70), pick({"", "Lab", "OPS"})}});
  }
  void fill(AdvanceClock& it) { it.to = deadline(); }
  void fill(StepClock& it) {
    it.by = pick<TimeMs>({-3'600'000, -5000, 5000, 3'600'000});
    it.keeps_stamps = it.by < 0 && chance(40);
  }
  void fill(RecordEvent& it) { it = {"leader_elected", "node-1", text()}; }
  void fill(RecordRefusal& it) { it.response = name(); }
  void fill(CutAudit& it) { it.cut = pick(cuts_); }
  void fill(SaveRecords& it) {
    it = unit::next_unsaved_records(state_);
    if (chance(50)) it.labels.resize(it.labels.size() / 2);
  }

  CommandVersion version_ = command_version_first;
  std::vector<Maker> makers_;  // Each occurs as often as its weight.
  std::vector<Command> keyed_;
  std::vector<Write> writes_;
  std::vector<AuditCut> cuts_;
  BootGuard boot_;
};

}  // namespace released_logs
