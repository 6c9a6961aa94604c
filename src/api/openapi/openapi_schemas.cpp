// The response schemas in /openapi.json. The schemas of records are generated in
// openapi_records.cpp.
#include <vector>

#include "api/openapi/openapi_operations.hpp"
#include "api/openapi/openapi_records.hpp"
#include "api/openapi/openapi_text.hpp"

namespace api {
namespace {

const std::string allocation_schema =
    with_attributes(
        R"({"type":"object","required":["id","network_id","ip","end_ip","hostname",
"description","tags","status","allocated_at","expires_at","released_at","fence","revision"],
"properties":{"revision":{"type":"integer","minimum":0},
"id":{"type":"string","pattern":"^alloc-[1-9][0-9]*$"},"network_id":{"type":"string"},
"ip":{"type":"string"},"end_ip":{"type":["string","null"]},"hostname":{"type":"string"},
"description":{"type":"string"},"tags":{"type":"array","items":{"type":"string"}},
"status":{"type":"string","enum":["allocated","released","expired"]},
"allocated_at":{"$ref":"#/components/schemas/Time"},
"expires_at":{"$ref":"#/components/schemas/TimeOrNull"},
"released_at":{"$ref":"#/components/schemas/TimeOrNull"},
"fence":{"$ref":"#/components/schemas/Count"},"mac":{"type":"string"},
"reused":{"type":"boolean"},
"metadata":{"type":"object","additionalProperties":{"type":"string"}})",
        ",\"", R"(":{"type":"string"})") +
    "}}";

const std::string observation_schema =
    R"({"type":"object","required":["ip","status","mac","other_mac","hostname",
"first_seen","last_seen","allocation_id","planned_mac"],"properties":{"ip":{"type":"string"},
"status":{"type":"string","enum":["unseen","reserved","conflict","unknown","mismatch","stale",
"ok"]},"mac":{"type":["string","null"]},"other_mac":{"type":["string","null"]},
"hostname":{"type":["string","null"]},"first_seen":{"type":["string","null"],"format":"date"},
"last_seen":{"type":["string","null"],"format":"date"},"allocation_id":{"type":["string","null"]},
"planned_mac":{"type":["string","null"]},"planned_hostname":{"type":["string","null"]},
"released_on":{"type":["string","null"],"format":"date"}}})";

// Returns a copy of an object schema with `properties` added. `names` lists the new properties,
// which all become required.
// REQUIRES: the schema begins with the keyword `required` and ends with its properties.
std::string extended_schema(std::string schema, std::string_view names,
                            std::string_view properties) {
  schema.insert(schema.size() - 2, "," + std::string(properties));
  return schema.insert(schema.find('[') + 1, std::string(names) + ",");
}

const std::string observed_address_schema =
    extended_schema(observation_schema, R"("network_id","network","vrf")",
                    R"("network_id":{"type":"string"},"network":{"type":"string"},
"vrf":{"type":"string"})");

const std::string allocated_address_schema =
    extended_schema(allocation_schema, R"("network","vrf","observation")",
                    R"("network":{"type":"string"},"vrf":{"type":"string"},
"observation":{"oneOf":[{"$ref":"#/components/schemas/Observation"},{"type":"null"}]})");

const std::string history_item_schema = R"({"type":"object",
"required":["event_id","revision","timestamp","user","action","resource","changes","undoable"],
"properties":{"event_id":{"type":"string"},
"cursor":{"description":"With order=oldest, the cursor that continues after this item",
"type":"string"},"message":{"type":"string"},
"count":{"description":"With group=write, the number of the write's matching entries",
"type":"integer","minimum":1},
"actions":{"description":"With group=write, the number of those entries for each action",
"type":"object","additionalProperties":{"type":"integer","minimum":1}},
"before":{"description":"With objects=true, the object before the write",
"type":["object","null"],"additionalProperties":true},
"after":{"description":"With objects=true, the object after the write",
"type":["object","null"],"additionalProperties":true},
"network":{"oneOf":[{"$ref":"#/components/schemas/NetworkRecord"},{"type":"null"}]},
"revision":{"$ref":"#/components/schemas/Count"},
"timestamp":{"$ref":"#/components/schemas/Time"},"user":{"type":"string"},
"action":{"type":"string"},"resource":{"type":"string"},
"kind":{"type":"string","enum":)" + kind_names_json() + R"(},
"name":{"type":"string"},"details":{"type":"string"},
"changes":{"type":["array","null"],"items":{"type":"object","required":["field","old","new"],
"properties":{"field":{"type":"string"},
"old":{"type":["string","integer","boolean","array","null"],"items":{"type":"string"}},
"new":{"type":["string","integer","boolean","array","null"],"items":{"type":"string"}}}}},
"undoable":{"type":"boolean"}}})";

// In these schemas, `required` lists the properties that a response always has.
const SchemaText schemas[] = {
    {"Index", R"({"type":"object","required":["service","version","routes"],"properties":{
"service":{"type":"string"},"version":{"type":"string"},
"routes":{"type":"array","items":{"type":"string"}}}})"},
    {"OpenApi", R"({"type":"object","required":["openapi","info","paths"]})"},
    {"Count", R"({"description":"A number, or a decimal string if it exceeds 2^53","oneOf":[
{"type":"integer","minimum":0},{"type":"string","pattern":"^[0-9]+$"}]})"},
    {"Time", R"({"type":"string","format":"date-time"})"},
    {"TimeOrNull", R"({"type":["string","null"],"format":"date-time"})"},
    {"Network", R"({"type":"object",
"required":["id","cidr","description","tags","status","created_at","updated_at","vrf","parent_id",
"children_count","revision"],"properties":{"revision":{"type":"integer","minimum":0},
"vrf":{"type":"string"},"parent_id":{"type":["string","null"]},
"children_count":{"type":"integer","minimum":0},
"moved_allocations":{"type":"integer","minimum":1},"reused":{"type":"boolean"},
"id":{"type":"string","pattern":"^net-[1-9][0-9]*$"},"cidr":{"type":"string"},
"description":{"type":"string"},"tags":{"type":"array","items":{"type":"string"}},
"created_at":{"$ref":"#/components/schemas/Time"},
"updated_at":{"$ref":"#/components/schemas/Time"},
"status":{"type":"string","enum":["active","container","reserved","deprecated"]},
"strategy":{"type":"string"},"gateway":{"type":"string"},
"quarantine_seconds":{"type":"integer"},
"threshold_percent":{"type":"integer","minimum":1,"maximum":100},
"stats":{"$ref":"#/components/schemas/Stats"},
"free_before":{"type":"string"},"free_after":{"type":"string"},
"pool":{"type":"boolean"},"comments":{"type":"string"},
"metadata":{"type":"object","additionalProperties":{"type":"string"}}}})"},
    {"VlanGroup", R"({"type":"object",
"required":["group","vlan_count","free_count","ranges","used","free"],"properties":{
"group":{"type":"string"},"vlan_count":{"type":"integer","minimum":0},
"free_count":{"type":"integer","minimum":0},
"ranges":{"type":"array","items":{"$ref":"#/components/schemas/VidRange"}},
"used":{"type":"array","items":{"$ref":"#/components/schemas/VidRange"}},
"free":{"type":"array","items":{"$ref":"#/components/schemas/VidRange"}}}})"},
    {"VidRange", R"({"type":"object","required":["first","last"],"properties":{
"first":{"type":"integer"},"last":{"type":"integer"}}})"},
    {"ReleaseReport", R"({"type":"object","required":["id","released","remaining"],"properties":{
"id":{"type":"string"},"released":{"type":"integer","minimum":0},
"remaining":{"type":"integer","minimum":0}}})"},
    {"NetworkMap", R"({"type":"object","required":["first","last","addresses_per_cell"],
"properties":{"first":{"type":"string"},"last":{"type":"string"},
"addresses_per_cell":{"type":"string","pattern":"^[0-9]+$"},
"allocated":{"$ref":"#/components/schemas/Cells"},
"delegated":{"$ref":"#/components/schemas/Cells"},
"reserved":{"$ref":"#/components/schemas/Cells"},
"observed":{"$ref":"#/components/schemas/Cells"},
"states":{"type":"string","pattern":"^[-.adgrq]+$"}}})"},
    {"Cells", R"({"description":"The share of each cell, in thousandths. The remainder is free",
"type":"array","items":{"type":"integer","minimum":0,"maximum":1000}})"},
    {"FreeBlock", R"({"type":"object","required":["cidr","prefix_length"],"properties":{
"cidr":{"type":"string"},"prefix_length":{"type":"integer"}}})"},
    {"Stats", R"({"type":"object","required":["network_id","total_ips","allocated_ips",
"available_ips","reserved_ips","quarantined_ips","utilization_percent","first_available",
"last_allocated"],
"properties":{"network_id":{"type":"string"},"cidr":{"type":"string"},
"total_ips":{"$ref":"#/components/schemas/Count"},
"allocated_ips":{"$ref":"#/components/schemas/Count"},
"available_ips":{"$ref":"#/components/schemas/Count"},
"reserved_ips":{"$ref":"#/components/schemas/Count"},
"quarantined_ips":{"$ref":"#/components/schemas/Count"},
"delegated_ips":{"$ref":"#/components/schemas/Count"},"observed_ips":{"type":"integer"},
"utilization_percent":{"type":"number","minimum":0,"maximum":100},
"used_percent":{"type":"number","minimum":0,"maximum":100},
"threshold_percent":{"type":"integer"},"threshold_reached":{"type":"boolean"},
"first_available":{"type":["string","null"]},"last_allocated":{"type":["string","null"]}}})"},
    {"FullNetwork", R"({"type":"object","required":["network_id","cidr","vrf","description",
"metadata","total_ips","available_ips","used_percent","threshold_reached","growth_per_day",
"exhaustion_date"],
"properties":{"network_id":{"type":"string"},"cidr":{"type":"string"},"vrf":{"type":"string"},
"description":{"type":"string"},
"metadata":{"type":"object","additionalProperties":{"type":"string"}},
"total_ips":{"$ref":"#/components/schemas/Count"},
"available_ips":{"$ref":"#/components/schemas/Count"},
"used_percent":{"type":"number","minimum":0,"maximum":100},"threshold_reached":{"type":"boolean"},
"observed_ips":{"type":"integer"},
"growth_per_day":{"type":["number","null"]},"exhaustion_date":{"type":["string","null"]}}})"},
    {"Allocation", allocation_schema},
    {"Allocations", R"({"description":"One allocation, or an array if contiguous is false","oneOf":[
{"$ref":"#/components/schemas/Allocation"},
{"type":"array","items":{"$ref":"#/components/schemas/Allocation"}}]})"},
    {"ImportReport", R"({"type":"object","required":["created","updated","unchanged",
"skipped","refused","ignored"],"properties":{"created":{"type":"integer"},
"updated":{"type":"integer"},"unchanged":{"type":"integer"},"skipped":{"type":"integer"},
"refused":{"type":"array","items":{"type":"object","properties":{"position":{"type":"integer"},
"source":{"type":"string"},"reason":{"type":"string"},"detail":{"type":"string"}}}},
"ignored":{"type":"array","items":{"type":"object","properties":{"kind":{"type":"string"},
"count":{"type":"integer"}}}},
"format":{"description":"The format in which the file was read","type":"string"},
"columns":{"description":"The field that each column of a table was read as","type":"array",
"items":{"type":"object","properties":{"header":{"type":"string"},"field":{"type":"string"}}}},
"warnings":{"type":"array","items":{"type":"object","properties":{"position":{"type":"integer"},
"source":{"type":"string"},"reason":{"type":"string"},"detail":{"type":"string"}}}},
"rows":{"description":"In a dry run, the outcome of every row, in the order of the file",
"type":"array","items":{"type":"object","properties":{"position":{"type":"integer"},
"source":{"description":"The sheet that contains the row","type":"string"},
"object":{"type":"string"},
"outcome":{"type":"string","enum":["create","update","unchanged","skip","error"]},
"fields":{"description":"The stored and new values of the fields that differ","type":"object"},
"values":{"description":"The fields of a new object","type":"object"},
"reason":{"type":"string"},"detail":{"type":"string"}}}},
"changes":{"description":"In a dry run, the change that each valid row asks for",
"type":"array","items":{"type":"object","properties":{"position":{"type":"integer"},
"source":{"type":"string"},
"object":{"type":"string"},"action":{"type":"string","enum":["create","update","keep"]},
"fields":{"description":"The old and new values of an updated record",
"type":"object"}}}}}})"},
    {"AddressInfo", R"({"type":"object",
"required":["ip","status","network","allocation","quarantine_ends_at","reservation","observation",
"history"],
"properties":{
"ip":{"type":"string"},"status":{"type":"string",
"enum":["unmanaged","unusable","allocated","quarantined","reserved","free"]},
"network":{"oneOf":[{"$ref":"#/components/schemas/Network"},{"type":"null"}]},
"allocation":{"oneOf":[{"$ref":"#/components/schemas/Allocation"},{"type":"null"}]},
"quarantine_ends_at":{"$ref":"#/components/schemas/TimeOrNull"},
"reservation":{"oneOf":[{"$ref":"#/components/schemas/Reservation"},{"type":"null"}]},
"observation":{"oneOf":[{"$ref":"#/components/schemas/Observation"},{"type":"null"}]},
"history":{"type":"array","items":{"$ref":"#/components/schemas/Allocation"}}}})"},
    {"Observation", observation_schema},
    {"ObservedAddress", observed_address_schema},
    {"AllocatedAddress", allocated_address_schema},
    {"ObservationReport", R"({"type":"object",
"required":["recorded","unchanged","outside","suspect"],"properties":{
"recorded":{"type":"integer"},"unchanged":{"type":"integer"},"outside":{"type":"integer"},
"suspect":{"type":"array","items":{"type":"object","required":["network_id","cidr","mac","count"],
"properties":{"network_id":{"type":"string"},"cidr":{"type":"string"},
"mac":{"type":["string","null"]},"count":{"type":"integer"}}}}}})"},
    {"ForgetReport", R"({"type":"object","required":["forgotten"],"properties":{
"forgotten":{"type":"integer","minimum":0}}})"},
    {"ObservationSummary", R"({"type":"object",
"required":["total","unknown","conflict","mismatch","stale","networks"],"properties":{
"total":{"type":"integer"},"unknown":{"type":"integer"},"conflict":{"type":"integer"},
"mismatch":{"type":"integer"},"stale":{"type":"integer"},
"networks":{"type":"array","items":{"type":"object",
"required":["network_id","cidr","vrf","unknown","conflict","mismatch","stale"],"properties":{
"network_id":{"type":"string"},"cidr":{"type":"string"},"vrf":{"type":"string"},
"unknown":{"type":"integer"},"conflict":{"type":"integer"},"mismatch":{"type":"integer"},
"stale":{"type":"integer"}}}}}})"},
    {"SearchResults", R"({"type":"object","required":["results","next_cursor"],"properties":{
"results":{"type":"array","items":{"type":"object","required":["type"],"properties":{
"type":{"type":"string","enum":["network","reservation","allocation","vlan"]},
"mention":{"description":"The object only mentions the address in a text","type":"boolean"},
"vlan":{"$ref":"#/components/schemas/Vlan"},
"reservation":{"$ref":"#/components/schemas/Reservation"},
"network":{"$ref":"#/components/schemas/Network"},
"allocation":{"$ref":"#/components/schemas/Allocation"}}}},
"observations":{"description":"The hosts whose observed hostname or MAC address matches",
"type":"array","items":{"$ref":"#/components/schemas/ObservedAddress"}},
"more_observations":{"description":"More observations match than the limit allows",
"type":"boolean"},
"sites":{"description":"The sites that a broad search found by their description or metadata",
"type":"array","items":{"$ref":"#/components/schemas/Label"}},
"next_cursor":{"type":["string","null"]}}})"},
    {"FieldsInUse", R"({"type":"object","required":["complete","tags","metadata"],"properties":{
"complete":{"type":"boolean"},"tags":{"$ref":"#/components/schemas/FieldValues"},
"filters":{"type":"array","items":{"type":"object","required":["name","values"],"properties":{
"name":{"type":"string"},"values":{"type":"array","items":{"type":"string"}}}}},
"metadata":{"type":"array","items":{"$ref":"#/components/schemas/FieldValues"}}}})"},
    {"FieldValues", R"({"type":"object","required":["count","truncated","values"],"properties":{
"key":{"type":"string"},"count":{"type":"integer"},"truncated":{"type":"boolean"},
"values":{"type":"array","items":{"type":"object","required":["value","count"],"properties":{
"value":{"type":"string"},"count":{"type":"integer"}}}}}})"},
    {"BulkReport", R"({"type":"object","required":["count","revision"],"properties":{
"count":{"type":"integer","minimum":0},"revision":{"type":["integer","null"]},
"ids":{"description":"The matching objects, in a dry run","type":"array",
"items":{"type":"string"}},
"objects":{"description":"The matching objects, in a dry run and after a move","type":"array",
"items":{"type":"object","required":["name"],"properties":{"id":{"type":"string"},
"title":{"type":"string"},"name":{"type":"string"},"new_id":{"type":"string"},
"new_ip":{"type":"string"}}}}}})"},
    {"InvalidObjects", R"({"type":"object","required":["filter","total","counts"],"properties":{
"filter":{"type":"string","description":"The filter that lists the objects"},
"total":{"type":"integer"},"counts":{"type":"object","additionalProperties":{"type":"integer"},
"description":"The number of objects for each kind that has the field"}}})"},
    {"LabelMerge", R"({"type":"object",
"description":"Only a dry run has the counts","required":["label","warnings"],"properties":{
"label":{"$ref":"#/components/schemas/Label"},"networks":{"type":"integer"},
"allocations":{"type":"integer"},"reservations":{"type":"integer"},"vlans":{"type":"integer"},
"warnings":{"type":"array","items":{"type":"string"}}}})"},
    {"Totals", R"({"type":"object","required":["name","networks","vlans","ipv4_total",
"ipv4_allocated","ipv4_available","ipv4_used_percent","ipv6_networks","ipv6_allocated"],
"properties":{"name":{"type":"string"},"networks":{"type":"integer"},"vlans":{"type":"integer"},
"ipv4_total":{"type":"integer"},"ipv4_allocated":{"type":"integer"},
"ipv4_available":{"type":"integer"},"ipv4_used_percent":{"type":"number","minimum":0,"maximum":100},
"ipv6_networks":{"type":"integer"},"ipv6_allocated":{"$ref":"#/components/schemas/Count"}}})"},
    {"SamplePlan", R"({"type":"object","required":["operations"],"properties":{
"operations":{"type":"array","items":{"type":"object"}}}})"},
    {"HistoryItem", history_item_schema},
    {"Notification", R"({"description":"The body of a webhook that ipam notify sends",
"type":"object","required":["type","timestamp","data"],"properties":{
"type":{"description":"The action of the change","type":"string"},
"timestamp":{"$ref":"#/components/schemas/Time"},
"data":{"$ref":"#/components/schemas/HistoryItem"}}})"},
    {"UndoReport", R"({"type":"object","required":["undone_revision","revision","objects"],
"properties":{"undone_revision":{"type":"integer"},"revision":{"type":["integer","null"]},
"objects":{"type":"array","items":{"type":"object","required":["action","kind","id","name"],
"properties":{"action":{"type":"string","enum":["restored","reverted","removed"]},
"kind":{"type":"string"},"id":{"type":"string"},"former_id":{"type":"string"},
"name":{"type":"string"}}}},"warnings":{"type":"array","items":{"type":"string"}}}})"},
    {"AuditEntry", R"({"type":"object",
"required":["id","timestamp","action","resource","details","user","revision","previous_hash",
"hash"],"properties":{
"id":{"type":"string","pattern":"^audit-[1-9][0-9]*$"},
"timestamp":{"$ref":"#/components/schemas/Time"},"action":{"type":"string"},
"resource":{"type":"string"},"details":{"type":"string"},"user":{"type":"string"},
"message":{"type":"string"},
"revision":{"$ref":"#/components/schemas/Count"},
"previous_hash":{"$ref":"#/components/schemas/Hash"},
"hash":{"$ref":"#/components/schemas/Hash"}}})"},
    {"NetworkRecord", R"({"description":"A network without its parent and child information",
"type":"object","required":["id","cidr","description","tags","status","created_at","updated_at",
"revision","vrf_id"],"properties":{"id":{"type":"string"},"cidr":{"type":"string"},
"vrf_id":{"type":"string"},"revision":{"type":"integer","minimum":0},
"description":{"type":"string"},"tags":{"type":"array","items":{"type":"string"}},
"created_at":{"$ref":"#/components/schemas/Time"},
"updated_at":{"$ref":"#/components/schemas/Time"},
"status":{"type":"string","enum":["active","container","reserved","deprecated"]},
"strategy":{"type":"string"},"gateway":{"type":"string"},"quarantine_seconds":{"type":"integer"},
"threshold_percent":{"type":"integer"},"pool":{"type":"boolean"},"comments":{"type":"string"},
"metadata":{"type":"object","additionalProperties":{"type":"string"}}}})"},
    {"VrfRecord", R"({"type":"object","required":["id","name","description","revision"],
"properties":{"id":{"type":"string"},"revision":{"type":"integer","minimum":0},
"name":{"type":"string"},"description":{"type":"string"}}})"},
    {"TouchedEvent", R"({"description":"Sent instead of an Event with view=touched","type":"object",
"required":["revision","networks"],"properties":{"revision":{"type":"integer","minimum":0},
"networks":{"type":"array","items":{"type":"string"}},
"plan":{"type":"boolean"},"more":{"type":"boolean"},"grants":{"type":"boolean"}}})"},
    {"Hash", R"({"type":"string","pattern":"^[0-9a-f]{64}$"})"},
    {"Verification", R"({"type":"object","required":["intact","problem","entries","rows",
"hash"],"properties":{"intact":{"type":"boolean"},"problem":{"type":["string","null"]},
"entries":{"$ref":"#/components/schemas/Count"},"rows":{"$ref":"#/components/schemas/Count"},
"hash":{"$ref":"#/components/schemas/Hash"},"warning":{"type":"string"}}})"},
    {"Token", R"({"type":"object",
"required":["id","name","role","vrfs","groups","created_at","expires_at","last_used_at"],
"properties":{
"id":{"type":"string","pattern":"^token-[1-9][0-9]*$"},"name":{"type":"string"},
"role":{"type":"string","enum":["viewer","allocator","editor","admin","backup"]},
"vrfs":{"type":"array","items":{"type":"string"}},
"groups":{"type":"array","items":{"type":"string"}},
"created_at":{"$ref":"#/components/schemas/Time"},
"expires_at":{"$ref":"#/components/schemas/TimeOrNull"},
"last_used_at":{"$ref":"#/components/schemas/TimeOrNull"},
"created_by":{"description":"Absent if a version before 1.3 created the token for a program",
"type":"string"},
"kind":{"type":"string","enum":["session","personal"]},"user":{"type":"string"},
"subject":{"type":"string"},"read_only":{"type":"boolean"}}})"},
    {"SignInStart", R"({"type":"object","required":["state","verifier","url"],"properties":{
"state":{"type":"string"},"verifier":{"type":"string"},"url":{"type":"string"}}})"},
    {"Session", R"({"type":"object","required":["user","expires_at"],"properties":{
"user":{"type":"string"},"expires_at":{"$ref":"#/components/schemas/Time"}}})"},
    {"NewToken", R"({"allOf":[{"$ref":"#/components/schemas/Token"},
{"type":"object","required":["secret"],"properties":{"secret":{"type":"string"}}}]})"},
    {"Caller", R"({"type":"object","required":["user","role","vrfs","groups","grants"],
"properties":{"user":{"type":"string"},
"role":{"type":"string","enum":["viewer","allocator","editor","admin","backup"]},
"vrfs":{"type":"array","items":{"type":"string"}},
"groups":{"type":"array","items":{"type":"string"}},
"grants":{"type":"array","items":{"$ref":"#/components/schemas/Grant"}},
"token":{"type":"object","required":["role","vrfs"],"properties":{"role":{"type":"string"},
"vrfs":{"type":"array","items":{"type":"string"}}}},
"credential":{"type":"string","enum":["session","personal_token"]},
"permission":{"type":"string","enum":["viewer","allocator","editor","admin","backup"]}}})"},
    {"Grant", R"({"type":"object",
"required":["id","group","role","vrfs","within","site","tenant","created_at"],"properties":{
"id":{"type":"string","pattern":"^grant-[1-9][0-9]*$"},"group":{"type":"string"},
"role":{"type":"string","enum":["viewer","allocator","editor","admin"]},
"vrfs":{"type":"array","items":{"type":"string"}},"within":{"type":["string","null"]},
"site":{"type":["string","null"]},"tenant":{"type":["string","null"]},
"created_at":{"$ref":"#/components/schemas/Time"}}})"},
    {"Service", R"({"type":"object","required":["id","name","kind","state","vrf_id","vrf","target",
"token","interval_seconds","reported_at","last_success_at","counts","messages"],"properties":{
"id":{"type":"string","pattern":"^service-[0-9a-f]+$"},"name":{"type":"string"},
"kind":{"type":"string"},"state":{"type":"string","enum":["ok","pending","failing","silent"]},
"vrf_id":{"type":"string"},"vrf":{"type":["string","null"]},"target":{"type":"string"},
"token":{"type":["string","null"]},"interval_seconds":{"type":"integer","minimum":1},
"reported_at":{"$ref":"#/components/schemas/Time"},
"last_success_at":{"$ref":"#/components/schemas/TimeOrNull"},
"counts":{"type":"object","additionalProperties":{"$ref":"#/components/schemas/Count"}},
"messages":{"type":"array","items":{"type":"string"}}}})"},
    {"Health", R"({"type":"object",
"required":["status","service","cluster_mode","version","uptime"],"properties":{
"status":{"type":"string"},"service":{"type":"string"},"cluster_mode":{"type":"boolean"},
"version":{"type":"string"},"uptime":{"type":"string"},"warning":{"type":"string"}}})"},
    {"Liveness", R"({"type":"object","required":["status"],"properties":{
"status":{"const":"alive"}}})"},
    {"ClusterStatus", R"({"type":"object","required":["node_id","cluster_id","role","raft_state",
"has_leader","leader_id","term","commit_index","applied_index","digest","last_log_index",
"snapshot_index","command_version","members"],"properties":{"node_id":{"type":"integer"},
"cluster_id":{"type":"integer"},
"role":{"type":"string"},"raft_state":{"type":"string"},"has_leader":{"type":"boolean"},
"leader_id":{"type":"integer"},"term":{"type":"integer"},"commit_index":{"type":"integer"},
"applied_index":{"type":"integer"},"digest":{"type":"string","pattern":"^[0-9a-f]{16}$"},
"last_log_index":{"type":"integer"},"snapshot_index":{"type":"integer"},
"command_version":{"type":"integer"},
"members":{"type":"array","items":{"$ref":"#/components/schemas/Member"}},
"view":{"$ref":"#/components/schemas/ClusterView"},
"warnings":{"type":"array","items":{"type":"string"}},
"data_age_seconds":{"type":"integer","minimum":0,
"description":"If the node is not ready, the time since it was last known to be up to date."},
"not_ready_reason":{"type":"string",
"description":"Why this node cannot serve requests, and what to do. Absent if it can."}}})"},
    {"ClusterView", R"({"type":"object",
"required":["summary","from_leader","age_ms","accepts_changes","log_index","nodes"],"properties":{
"summary":{"type":"string","description":"A headline for people. Its wording can change."},
"from_leader":{"type":"boolean",
"description":"False if the node lacks a fresh view from the leader and reports its own."},
"age_ms":{"type":"integer"},"accepts_changes":{"type":"boolean"},
"failures_tolerated":{"type":"integer",
"description":"How many more voters can fail before changes pause. Absent if unknown."},
"log_index":{"type":"integer","description":"The last log entry, from which lag is counted."},
"last_backup_at":{"$ref":"#/components/schemas/Time"},
"nodes":{"type":"array","items":{"$ref":"#/components/schemas/NodeView"}}}})"},
    {"NodeView", R"({"type":"object","required":["id","addr","role","state","problems"],
"properties":{"id":{"type":"integer"},"addr":{"type":"string"},"role":{"type":"string"},
"state":{"type":"string","enum":["up","catching_up","not_ready","silent","down","unknown"]},
"lag":{"type":"integer"},"last_contact_ms":{"type":"integer"},"version":{"type":"string"},
"problems":{"type":"array","items":{"type":"object","required":["cause","advice"],
"properties":{"cause":{"type":"string"},"advice":{"type":"string"}}}}}})"},
    {"LogCut", R"({"type":"object","required":["durable_index","snapshot_index"],"properties":{
"durable_index":{"$ref":"#/components/schemas/Count"},
"snapshot_index":{"$ref":"#/components/schemas/Count"}}})"},
    {"Member", R"({"type":"object",
"required":["node_id","addr","role","voter","match_index","lag","last_heard_ms","command_version"],
"properties":{
"node_id":{"type":"integer"},"addr":{"type":"string"},"role":{"type":"string"},
"voter":{"type":"boolean"},"match_index":{"type":["integer","null"]},
"lag":{"type":["integer","null"]},"last_heard_ms":{"type":["integer","null"]},
"command_version":{"type":"integer"},"clock_offset_ms":{"type":"integer"},
"connection_error":{"type":"string"}}})"},
    {"Problem", R"({"type":"object",
"required":["type","title","status","detail","error","code","reason"],"properties":{
"type":{"type":"string"},"title":{"type":"string"},"status":{"type":["integer","string"]},
"detail":{"type":"string"},"error":{"type":"string"},"code":{"type":"integer"},
"reason":{"type":"string"},"field":{"type":"string"},"operation":{"type":"integer","minimum":0},
"summary":{"type":"string"},"cause":{"type":"string"},"holder":{"type":"string"},
"can_force":{"type":"boolean"},"last_expired_event":{"type":"string"},
"conflict_details":{"type":"array","items":{"type":"object","properties":{
"summary":{"type":"string"},"name":{"type":"string"},"revision":{"type":"integer","minimum":0},
"fields":{"type":"array","items":{"type":"string"}}}}},
"current_etag":{"type":"string"},"count":{"type":"integer","minimum":0},
"conflicts":{"type":"array","items":{"type":"string"}},"sign_in":{"type":"boolean"},
"password_sign_in_url":{"type":"string"},
"position":{"type":"integer","minimum":0},"source":{"type":"string"},"format":{"type":"string"},
"columns":{"type":"array","items":{"type":"object"}},
"warnings":{"type":"array","items":{"type":"object"}},
"errors":{"type":"array","items":{"type":"object","properties":{"position":{"type":"integer"},
"source":{"type":"string"},"reason":{"type":"string"},
"detail":{"type":"string"}}}}}})"},
};

}  // namespace

std::span<const SchemaText> schema_texts() {
  static const std::vector<RecordSchema> of_records = record_schemas();
  static const std::vector<RecordSchema> of_operations = operation_schemas();
  static const std::vector<SchemaText> all = [] {
    std::vector<SchemaText> texts(std::begin(schemas), std::end(schemas));
    for (const RecordSchema& one : of_records) texts.push_back({one.name, one.schema});
    for (const RecordSchema& one : of_operations) texts.push_back({one.name, one.schema});
    return texts;
  }();
  return all;
}

}  // namespace api
