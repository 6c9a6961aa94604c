// Generic handlers that get, create, update and delete a record of any of the CatalogKinds. A route
// can use a handler directly, or wrap it to add checks. The VRF routes use only create_record() and
// submit(), because their paths accept a name as well as an id. This code does no I/O.
#pragma once

#include <fmt/format.h>

#include <string>
#include <utility>

#include "api/catalog/catalog_reads.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/records/record_input.hpp"
#include "api/core/records/record_json.hpp"

namespace api {

// Responds with the record and its ETag, or with 204 after a deletion.
template <class Command>
http::Response render_written(const ipam::Outcome& outcome) {
  using Record = typename Command::Record;
  using Kind = ipam::RecordKind<Record>;
  if (const auto* const error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  if (std::is_same_v<Command, typename Kind::Delete>) return no_content();
  using Result = std::conditional_t<std::is_same_v<Record, ipam::Vrf>, ipam::VrfView, Record>;
  const auto* const record = std::get_if<Result>(&outcome);
  ASSERT(record != nullptr);
  std::string body;
  JsonWriter json(body);
  write_record(json, *record);
  if (std::is_same_v<Command, typename Kind::Update>)
    return with_entity_tag(json_response(200, std::move(body)), record->revision);
  std::string path =
      fmt::format("/api/v1/{}/{}", ipam::collection_in_path<Record>(), ipam::to_string(record->id));
  return with_entity_tag(created(path, std::move(body)), record->revision);
}

// Wraps the command in a Write. The router discards the Write if a request field was invalid.
template <class Command>
Body submit(Command command) {
  return Write{{.body = std::move(command)}, render_written<Command>};
}

template <class Record>
http::Response no_such_record(std::string_view id) {
  using Kind = ipam::RecordKind<Record>;
  std::string detail = fmt::format("{} not found: {}", Kind::noun, id.substr(0, quoted_bytes_max));
  if (std::is_same_v<Record, ipam::Vlan> && ipam::parse_vid(id))
    detail += "; the path requires an id such as vlan-7, which GET /vlans?vid=VID returns";
  return problem(problem_of(Kind::not_found), detail);
}

template <ipam::CatalogRecord Record>
Body show_record(const Call& call) {
  const auto id = ipam::parse_id<ipam::IdOfRecord<Record>>(call.id);
  if (!id) return Answer{no_such_record<Record>(call.id)};
  return get_record(call, ipam::object_id_of(*id), no_such_record<Record>(call.id));
}

template <class Record>
Body create_record(const Call& call) {
  return submit(read_create<Record>(call.fields()));
}

template <ipam::CatalogRecord Record>
Body update_record(const Call& call) {
  const auto id = ipam::parse_id<ipam::IdOfRecord<Record>>(call.id);
  if (!id) return Answer{no_such_record<Record>(call.id)};
  typename ipam::RecordKind<Record>::Update command{.id = *id};
  read_update(call.fields(), command);
  return submit(std::move(command));
}

template <ipam::CatalogRecord Record>
Body delete_record(const Call& call) {
  const auto id = ipam::parse_id<ipam::IdOfRecord<Record>>(call.id);
  if (!id) return Answer{no_such_record<Record>(call.id)};
  return submit(typename ipam::RecordKind<Record>::Delete{*id});
}

}  // namespace api
