// Reads the JSON bodies of requests: strict parsing, then field by field with an error that names
// the field, what it must be and what it was. Pure; on top of Boost.JSON.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "http/message.hpp"
#include "ipam/model/command.hpp"

namespace api {

struct Call;
struct Route;

inline constexpr std::size_t json_depth_max = 16;  // bounds the parser's stack
// The largest valid body has some 56 KiB of text, a third of it addresses to leave out.
inline constexpr std::size_t json_body_bytes_max = 64 * 1024;
// This bounds the parser's memory. It is so high that a list of objects or IDs in the largest body
// reaches its route, which knows the limit that a user must observe.
inline constexpr std::size_t json_elements_max = 1 << 20;
inline constexpr std::size_t json_members_max = 65'536;  // Each one is compared with the others.
inline constexpr std::size_t json_string_bytes_max = 64 * 1024;  // Field names count as strings.

struct JsonError {
  std::string text;       // What is wrong, and where.
  bool is_limit = false;  // The text exceeds a limit, and may be valid JSON.
  std::optional<std::string> duplicate_key = {};
};

// RFC 8259 without extensions; also refuses invalid UTF-8, a key given twice, and whatever exceeds
// the limits above.
// The values lie in `storage`, which has to be there as long as they are.
std::expected<boost::json::value, JsonError> parse_json(
    std::string_view text, const boost::json::storage_ptr& storage = {});

// The body of a request, of whatever kind of value. The error is the answer: 400, 413 or 415.
std::expected<boost::json::value, http::Response> read_json_body(
    const http::Request& request, std::size_t bytes_max,
    const boost::json::storage_ptr& storage = {});

// The fields of a request's body. Getters remember the first complaint, so a handler reads all that
// it wants and asks problem() once. null is the same as leaving an optional field out.
class Fields {
 public:
  Fields();  // without any field
  Fields(Fields&&) noexcept;
  Fields& operator=(Fields&&) = delete;
  ~Fields();

  // Reads the body as a JSON object. Otherwise the result is empty and has a problem with status
  // 400, 413 or 415. An object that has been parsed already (Call::object) is taken as the body.
  static Fields read(const Route& route, const Call& call);
  // If the route does not know one of the fields, this removes all fields and notes the problem.
  // A Call::object may also have the route's parameters as fields.
  void refuse_unknown(const Route& route, const Call& call);
  // The router replaces CIDRs here before the handler reads the fields.
  boost::json::object& members() { return object_; }

  bool has(std::string_view name) const;
  // Also where it is null: for a merge patch (RFC 7396), in which that is a wish.
  bool given(std::string_view name) const;
  bool is_text(std::string_view name) const;
  bool has_only(std::span<const std::string_view> names) const;

  // Empty where the field is left out.
  std::string text(std::string_view name, std::size_t bytes_max);
  std::string hostname(std::string_view name);
  std::vector<std::string> tags(std::string_view name);
  // An object of strings, within the limits of ipam/model/plan_limits.hpp.
  ipam::Metadata metadata(std::string_view name);
  // The same in a merge patch: an entry that is null goes, null as a whole clears it.
  ipam::MetadataPatch metadata_patch(std::string_view name);
  std::vector<std::string> texts(std::string_view name, std::size_t elements_max);
  std::optional<bool> boolean(std::string_view name);
  // nullptr where it is left out. The caller's to change; valid as long as these fields are.
  boost::json::array* array(std::string_view name);
  const boost::json::object* object(std::string_view name);  // nullptr if it is left out
  // Of any content: for values that have a parser of their own.
  std::optional<std::string> unchecked_text(std::string_view name);
  // The same without a copy. The view is valid as long as these fields are.
  std::optional<std::string_view> unchecked_view(std::string_view name);
  // From `min` to `max`, as a JSON number or as a decimal string (for those beyond 2^53).
  std::optional<std::uint64_t> whole_number(std::string_view name, std::uint64_t max, int min = 1);

  void complain(Problem problem, std::string_view detail);
  // Refuses the value of one field, which the problem document then names.
  void refuse(std::string_view name, std::string detail);
  const std::optional<http::Response>& problem() const { return problem_; }

 private:
  struct Memory;

  explicit Fields(http::Response problem);
  Fields(std::unique_ptr<Memory> memory, boost::json::object&& object);
  const boost::json::value* member(std::string_view name) const;
  const boost::json::value* find(std::string_view name) const;  // nullptr also where it is null
  void refuse_if(std::string_view name, const TextCheck& checked);

  // Where the values of object_ lie, one behind the other; they all go at once. Null: in that of
  // the object which was given.
  std::unique_ptr<Memory> memory_;
  boost::json::object object_;
  std::optional<http::Response> problem_;
};

}  // namespace api
