#include "api/core/json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_stack.hpp>
#include <cmath>
#include <map>
#include <set>

#include "api/core/refusable.hpp"
#include "api/core/route_table.hpp"
#include "base/character_set.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/model/model.hpp"
#include "transfer/text/json_limits.hpp"

namespace api {

namespace {

namespace json = boost::json;
using ErrorCode = boost::system::error_code;

// Builds the value like boost::json::parser does, and also notices keys given twice, of which
// json::parser silently keeps the last.
class StrictHandler {
 public:
  static constexpr std::size_t max_object_size = json_members_max;
  static constexpr std::size_t max_array_size = json_elements_max;
  static constexpr std::size_t max_key_size = json_string_bytes_max;
  static constexpr std::size_t max_string_size = json_string_bytes_max;

  explicit StrictHandler(json::storage_ptr storage) {
    stack_.reset(std::move(storage));
    keys_.reserve(usual_keys);
  }

  json::value release() { return stack_.release(); }
  const std::optional<std::string>& duplicate_key() const { return duplicate_key_; }

  bool on_document_begin(ErrorCode&) { return true; }
  bool on_document_end(ErrorCode&) { return true; }
  bool on_array_begin(ErrorCode&) { return true; }
  bool on_array_end(std::size_t size, ErrorCode&) {
    stack_.push_array(size);
    return true;
  }
  bool on_object_begin(ErrorCode&) {
    first_keys_.at(depth_++) = keys_.size();
    return true;
  }
  bool on_object_end(std::size_t size, ErrorCode&) {
    if (size > compared_keys_max) many_keys_.erase(depth_);
    keys_.resize(first_keys_[--depth_]);
    stack_.push_object(size);
    return true;
  }
  bool on_key_part(json::string_view part, std::size_t, ErrorCode&) {
    key_.append(part.data(), part.size());
    return true;
  }
  bool on_key(json::string_view part, std::size_t, ErrorCode& ec) {
    std::string_view key(part.data(), part.size());
    if (!key_.empty()) key = key_.append(key);
    if (is_known_key(key)) {
      duplicate_key_ = key;
      ec = json::error::syntax;
      return false;
    }
    stack_.push_key({key.data(), key.size()});
    keys_.emplace_back(key);
    key_.clear();
    return true;
  }
  bool on_string_part(json::string_view part, std::size_t, ErrorCode&) {
    stack_.push_chars(part);
    return true;
  }
  bool on_string(json::string_view part, std::size_t, ErrorCode&) {
    stack_.push_string(part);
    return true;
  }
  bool on_number_part(json::string_view, ErrorCode&) { return true; }
  bool on_int64(std::int64_t value, json::string_view, ErrorCode&) {
    stack_.push_int64(value);
    return true;
  }
  bool on_uint64(std::uint64_t value, json::string_view, ErrorCode&) {
    stack_.push_uint64(value);
    return true;
  }
  bool on_double(double value, json::string_view, ErrorCode& ec) {
    if (std::isinf(value)) {
      ec = json::error::exponent_overflow;
      return false;
    }
    stack_.push_double(value);
    return true;
  }
  bool on_bool(bool value, ErrorCode&) {
    stack_.push_bool(value);
    return true;
  }
  bool on_null(ErrorCode&) {
    stack_.push_null();
    return true;
  }
  bool on_comment_part(json::string_view, ErrorCode&) { return true; }
  bool on_comment(json::string_view, ErrorCode&) { return true; }

 private:
  // An object with few keys, as all of ours are, is looked through; one with many has a set of
  // them, so that nobody can make this take long. Not one of hashes: keys that share one are easily
  // made.
  static constexpr std::size_t compared_keys_max = 32;
  static constexpr std::size_t usual_keys = 8;

  // Whether the innermost object has the key already.
  bool is_known_key(std::string_view key) {
    const auto known = std::span(keys_).subspan(first_keys_[depth_ - 1]);
    if (known.size() < compared_keys_max) return std::ranges::find(known, key) != known.end();
    std::set<std::string>& many = many_keys_[depth_];
    if (many.empty()) many.insert(known.begin(), known.end());
    return !many.emplace(key).second;
  }

  static constexpr std::size_t stack_bytes = 1024;  // more is allocated where it is needed
  alignas(std::max_align_t) unsigned char stack_memory_[stack_bytes];
  json::value_stack stack_{{}, stack_memory_, stack_bytes};
  std::string key_;
  std::vector<std::string> keys_;  // of all open objects
  std::size_t depth_ = 0;          // the number of open objects
  std::array<std::size_t, json_depth_max> first_keys_;      // where each one begins in keys_
  std::map<std::size_t, std::set<std::string>> many_keys_;  // by depth
  std::optional<std::string> duplicate_key_;
};

std::string_view kind_name(const json::value& value) {
  switch (value.kind()) {
    case json::kind::null: return "null";
    case json::kind::bool_: return "a boolean";
    case json::kind::int64:
    case json::kind::uint64:
    case json::kind::double_: return "a number";
    case json::kind::string: return "a string";
    case json::kind::array: return "an array";
    case json::kind::object: return "an object";
  }
  UNREACHABLE();
}

// "application/json" of "Application/JSON; charset=utf-8".
std::string media_type(std::string_view content_type) {
  std::string type(content_type.substr(0, content_type.find(';')));
  while (!type.empty() && (type.back() == ' ' || type.back() == '\t')) type.pop_back();
  return base::lower_case(type);
}

Refusable<> check_content_type(const http::Request& request) {
  const std::string* header = request.header("Content-Type");
  constexpr std::string_view usual_type = "application/json";
  if (!header || *header == usual_type) return {};
  const std::string type = media_type(*header);
  if (type == usual_type || std::string_view(type).ends_with("+json")) return {};
  return std::unexpected(
      problem(Problem::unsupported_media_type,
              fmt::format("the body must be application/json, not {}; with curl, add "
                          "-H 'Content-Type: application/json'",
                          quoted(type))));
}

// An operation of a transaction has no query, and a DELETE may have dry_run in its body. The
// parameters of a route with a body only shape its response, so they are no fields.
std::span<const std::string_view> parameters_as_fields(const Route& route, const Call& call) {
  if (route.has_json_body()) return {};
  if (call.object != nullptr) return route.parameters;
  static constexpr std::string_view dry_run[] = {"dry_run"};
  if (route.has(Trait::dry_run)) return dry_run;
  return {};
}

std::string joined(std::span<const BodyField> fields, std::span<const std::string_view> more = {}) {
  std::vector<std::string_view> names;
  for (const BodyField& field : fields) names.push_back(field.name);
  names.insert(names.end(), more.begin(), more.end());
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

bool is_blank(std::string_view body) {
  static constexpr auto blank_characters = base::CharacterSet().with(base::white_space);
  return blank_characters.contains_all(body);
}

// Of a body that is no JSON: what shells and editors of Windows make of one.
std::string_view likely_cause(std::string_view body) {
  if (body.starts_with("\xff\xfe") || body.starts_with("\xfe\xff") ||
      body.substr(0, 2).find('\0') != std::string_view::npos)
    return "; the body looks like UTF-16: send UTF-8 (in PowerShell, Out-File -Encoding utf8)";
  if (!base::is_utf8(body)) return "; the body is not UTF-8: convert it to UTF-8";
  if (body.starts_with('\''))
    return "; the body begins with a single quote, which cmd.exe does not remove: put double "
           "quotes around the body and write \\\" inside it, or send a file (curl --json @FILE)";
  if (body.starts_with('{') && body.find(':') != std::string_view::npos &&
      body.find('"') == std::string_view::npos)
    return "; names and strings need double quotes: if your shell removes them, write \\\" or send "
           "a file (curl --json @FILE)";
  return "";
}

http::Response body_too_large(std::size_t bytes_max, std::size_t bytes) {
  return problem(Problem::body_too_large,
                 fmt::format("the body must be at most {} bytes long, not {}", bytes_max, bytes));
}

std::expected<json::object, http::Response> parse_body(const Route& route,
                                                       const http::Request& request,
                                                       const json::storage_ptr& storage) {
  const std::size_t bytes_max = route.body_bytes_max;
  if (request.body.size() <= bytes_max && is_blank(request.body))
    return std::unexpected(
        problem(Problem::invalid_json,
                fmt::format("the body is empty; it must be a JSON object with the fields: {}",
                            joined(route.body))));
  auto parsed = read_json_body(request, bytes_max, storage);
  if (!parsed) return std::unexpected(std::move(parsed.error()));
  json::object* object = parsed->if_object();
  if (!object)
    return std::unexpected(
        problem(Problem::invalid_json,
                fmt::format("the body must be a JSON object, not {}", kind_name(*parsed))));
  return std::move(*object);
}

// No less than what the text of it takes.
std::size_t text_bytes_bound(const json::value& value) {
  constexpr std::size_t scalar_bytes_max = 32;
  constexpr std::size_t escape_bytes_max = 6;  // of one byte of a string: \u00XX
  if (const json::string* text = value.if_string()) return escape_bytes_max * text->size() + 2;
  std::size_t bytes = scalar_bytes_max;
  if (const json::array* array = value.if_array())
    for (const json::value& element : *array) bytes += text_bytes_bound(element) + 1;
  if (const json::object* object = value.if_object())
    for (const auto& member : *object)
      bytes += escape_bytes_max * member.key().size() + 4 + text_bytes_bound(member.value());
  return bytes;
}

// It is as large as its text would be, which is only written where that may be too long.
std::expected<json::object, http::Response> parsed_before(json::object& object,
                                                          std::size_t bytes_max) {
  json::value whole(std::move(object));
  if (text_bytes_bound(whole) > bytes_max)
    if (const std::size_t bytes = json::serialize(whole).size(); bytes > bytes_max)
      return std::unexpected(body_too_large(bytes_max, bytes));
  return std::move(whole.get_object());
}

// A number as the state machine wants it, or what is wrong with it.
std::expected<std::uint64_t, std::string> whole_number_of(const json::value& value,
                                                          std::string_view name, std::uint64_t max,
                                                          int min) {
  const auto too_small = [&] {
    return std::unexpected(fmt::format("{} must be at least {}", name, min));
  };
  const auto too_large = [&] {
    return std::unexpected(fmt::format("{} must be at most {}", name, max));
  };
  const auto wrong = [&](std::string_view was) {
    return std::unexpected(
        fmt::format("\"{}\" must be a whole number of at least {}, not {}", name, min, was));
  };
  std::uint64_t number = 0;
  if (const std::int64_t* integer = value.if_int64()) {
    if (*integer < min) return too_small();
    number = static_cast<std::uint64_t>(*integer);
  } else if (const std::uint64_t* unsigned_integer = value.if_uint64()) {
    number = *unsigned_integer;
  } else if (const double* real = value.if_double()) {
    if (*real < min) return too_small();
    if (*real >= 18446744073709551616.0) return too_large();
    if (std::floor(*real) != *real) return wrong(fmt::format("{}", *real));
    number = static_cast<std::uint64_t>(*real);
  } else if (const json::string* digits = value.if_string()) {
    const std::string_view text(digits->data(), digits->size());
    const auto parsed = parse_whole_number(text);
    if (!parsed && !text.empty() && std::all_of(text.begin(), text.end(), base::is_digit))
      return too_large();
    if (!parsed) return wrong(fmt::format("the string {}", quoted(text)));
    number = *parsed;
  } else {
    return wrong(kind_name(value));
  }
  if (std::cmp_less(number, min)) return too_small();
  if (number > max) return too_large();
  return number;
}

}  // namespace

struct Fields::Memory {
  // What most bodies take, with all of their values.
  alignas(std::max_align_t) unsigned char usual[1024];
  json::monotonic_resource resource{usual, sizeof usual};
};

Fields::Fields() = default;
Fields::Fields(http::Response problem) : problem_(std::move(problem)) {}
Fields::Fields(std::unique_ptr<Memory> memory, json::object&& object)
    : memory_(std::move(memory)), object_(std::move(object)) {}
Fields::Fields(Fields&&) noexcept = default;
Fields::~Fields() = default;

std::expected<json::value, JsonError> parse_json(std::string_view text,
                                                 const json::storage_ptr& storage) {
  json::parse_options options;
  options.max_depth = json_depth_max;
  json::basic_parser<StrictHandler> parser(options, storage);
  ErrorCode ec;
  const std::size_t consumed = parser.write_some(false, text.data(), text.size(), ec);
  if (const auto& key = parser.handler().duplicate_key())
    return std::unexpected(JsonError{
        .text = fmt::format("the field {} is given twice", quoted(*key)), .duplicate_key = key});
  if (ec) {
    const auto limit = transfer::broken_json_limit(
        ec, {json_depth_max, json_elements_max, json_members_max, json_string_bytes_max});
    return std::unexpected(limit ? JsonError{fmt::format("{} (at byte {})", *limit, consumed), true}
                                 : JsonError{fmt::format("{} at byte {}", ec.message(), consumed)});
  }
  if (consumed < text.size())
    return std::unexpected(
        JsonError{fmt::format("unexpected data follows the JSON value at byte {}", consumed)});
  return parser.handler().release();
}

std::expected<json::value, http::Response> read_json_body(const http::Request& request,
                                                          std::size_t bytes_max,
                                                          const json::storage_ptr& storage) {
  if (request.body.size() > bytes_max)
    return std::unexpected(body_too_large(bytes_max, request.body.size()));
  TRY_VOID(check_content_type(request));
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";  // RFC 8259 §8.1: may be ignored
  std::string_view text = request.body;
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  auto parsed = parse_json(text, storage);
  if (parsed) return *std::move(parsed);
  const JsonError& error = parsed.error();
  return std::unexpected(problem(Problem::invalid_json,
                                 error.is_limit ? "the body exceeds a limit: " + error.text
                                                : fmt::format("the body is not valid JSON: {}{}",
                                                              error.text, likely_cause(text))));
}

Fields Fields::read(const Route& route, const Call& call) {
  if (!call.object && is_blank(call.request.body) && !route.needs_body()) return {};
  std::unique_ptr<Memory> memory;
  if (!call.object) memory = std::make_unique_for_overwrite<Memory>();
  auto object = call.object ? parsed_before(*call.object, route.body_bytes_max)
                            : parse_body(route, call.request, &memory->resource);
  if (!object) return Fields(std::move(object.error()));
  return Fields(std::move(memory), std::move(*object));
}

void Fields::refuse_unknown(const Route& route, const Call& call) {
  const auto more = parameters_as_fields(route, call);
  for (const auto& member : object_) {
    const std::string_view name(member.key().data(), member.key().size());
    if (std::ranges::find(route.body, name, &BodyField::name) == route.body.end() &&
        std::ranges::find(more, name) == more.end()) {
      complain(Problem::unknown_field, fmt::format("unknown field {}; known fields: {}",
                                                   quoted(name), joined(route.body, more)));
      return object_.clear();
    }
  }
}

// Looked through, as there are no more than the known ones.
const json::value* Fields::member(std::string_view name) const {
  for (const auto& member : object_)
    if (std::string_view(member.key().data(), member.key().size()) == name)
      return &member.value();
  return nullptr;
}

const json::value* Fields::find(std::string_view name) const {
  const json::value* const value = member(name);
  return value && !value->is_null() ? value : nullptr;
}

bool Fields::has(std::string_view name) const { return find(name) != nullptr; }

bool Fields::given(std::string_view name) const { return member(name) != nullptr; }

bool Fields::is_text(std::string_view name) const { return has(name) && find(name)->is_string(); }

bool Fields::has_only(std::span<const std::string_view> names) const {
  return std::ranges::all_of(object_, [names](const auto& member) {
    const std::string_view name(member.key().data(), member.key().size());
    return std::ranges::find(names, name) != names.end();
  });
}

void Fields::complain(Problem problem, std::string_view detail) {
  if (!problem_) problem_ = api::problem(problem, detail);
}

void Fields::refuse(std::string_view name, std::string detail) {
  if (!problem_)
    problem_ = api::problem({Problem::invalid_field, std::move(detail), std::string(name)});
}

void Fields::refuse_if(std::string_view name, const TextCheck& checked) {
  if (!checked) refuse(name, checked.error());
}

std::optional<std::string> Fields::unchecked_text(std::string_view name) {
  return std::optional<std::string>(unchecked_view(name));
}

std::optional<std::string_view> Fields::unchecked_view(std::string_view name) {
  const json::value* value = find(name);
  if (!value) return std::nullopt;
  if (const json::string* text = value->if_string())
    return std::string_view(text->data(), text->size());
  refuse(name, fmt::format("\"{}\" must be a string, not {}", name, kind_name(*value)));
  return std::nullopt;
}

std::string Fields::text(std::string_view name, std::size_t bytes_max) {
  const auto value = unchecked_view(name);
  if (!value) return {};
  refuse_if(name, check_text(name, *value, bytes_max));
  return std::string(*value);
}

std::string Fields::hostname(std::string_view name) {
  const std::string_view value = unchecked_view(name).value_or("");
  if (auto checked = check_hostname(name, value); !checked)
    refuse(name, checked.error() + "; use the field \"name\" for free-form text");
  return std::string(without_root(value));
}

std::vector<std::string> Fields::texts(std::string_view name, std::size_t elements_max) {
  std::vector<std::string> texts;
  const json::value* value = find(name);
  if (!value) return texts;
  const json::array* array = value->if_array();
  if (!array) {
    refuse(name,
           fmt::format("\"{}\" must be an array of strings, not {}", name, kind_name(*value)));
    return texts;
  }
  if (array->size() > elements_max) {
    refuse(name, fmt::format("{} must have at most {} elements, not {}", name, elements_max,
                             array->size()));
    return texts;
  }
  for (std::size_t i = 0; i < array->size(); ++i) {
    const json::string* text = (*array)[i].if_string();
    if (!text) {
      refuse(name,
             fmt::format("\"{}[{}]\" must be a string, not {}", name, i, kind_name((*array)[i])));
      break;
    }
    texts.emplace_back(text->data(), text->size());
  }
  return texts;
}

std::vector<std::string> Fields::tags(std::string_view name) {
  std::vector<std::string> tags = texts(name, ipam::tags_max);
  for (std::size_t i = 0; i < tags.size() && !problem_; ++i)
    refuse_if(name, check_tag(fmt::format("{}[{}]", name, i), tags[i]));
  return tags;
}

ipam::MetadataPatch Fields::metadata_patch(std::string_view name) {
  ipam::MetadataPatch patch;
  const json::value* value = find(name);
  patch.clears = given(name) && !value;
  if (!value) return patch;
  const json::object* object = value->if_object();
  if (!object) {
    refuse(name,
           fmt::format("\"{}\" must be an object of strings, not {}", name, kind_name(*value)));
    return patch;
  }
  for (const auto& member : *object) {
    if (problem_) break;
    const std::string key(member.key().data(), member.key().size());
    const json::string* text = member.value().if_string();
    if (!text && !member.value().is_null()) {
      refuse(name, fmt::format("a value of \"{}\" must be a string, not {}: put the value of {} in "
                               "quotes", name, kind_name(member.value()), quoted(key)));
      break;
    }
    if (key.empty() || key.size() > ipam::metadata_key_bytes_max)
      refuse(name, fmt::format("a key of \"{}\" must have 1 to {} bytes", name,
                               ipam::metadata_key_bytes_max));
    refuse_if(name, check_tag("a key of metadata", key));
    std::optional<std::string>& entry = patch.entries[key];
    if (!text) continue;
    entry.emplace(text->data(), text->size());
    refuse_if(name, check_text("a value of metadata", *entry, ipam::metadata_value_bytes_max));
  }
  return patch;
}

ipam::Metadata Fields::metadata(std::string_view name) {
  if (!has(name)) return {};
  const ipam::MetadataPatch patch = metadata_patch(name);
  if (patch.entries.size() > ipam::metadata_entries_max)
    refuse(name, fmt::format("{} must have at most {} entries, not {}", name,
                             ipam::metadata_entries_max, patch.entries.size()));
  for (const auto& [key, value] : patch.entries)
    if (!value) refuse(name, fmt::format("a value of \"{}\" must be a string, not null", name));
  return ipam::patched({}, patch);
}

json::array* Fields::array(std::string_view name) {
  const json::value* const value = find(name);
  if (!value) return nullptr;
  if (value->is_array()) return object_.at({name.data(), name.size()}).if_array();
  refuse(name, fmt::format("\"{}\" must be an array, not {}", name, kind_name(*value)));
  return nullptr;
}

const json::object* Fields::object(std::string_view name) {
  const json::value* const value = find(name);
  if (value && !value->is_object())
    refuse(name, fmt::format("\"{}\" must be an object, not {}", name, kind_name(*value)));
  return value ? value->if_object() : nullptr;
}

std::optional<bool> Fields::boolean(std::string_view name) {
  const json::value* value = find(name);
  if (!value) return std::nullopt;
  if (const bool* flag = value->if_bool()) return *flag;
  refuse(name, fmt::format("\"{}\" must be true or false, not {}", name, kind_name(*value)));
  return std::nullopt;
}

std::optional<std::uint64_t> Fields::whole_number(std::string_view name, std::uint64_t max,
                                                  int min) {
  const json::value* value = find(name);
  if (!value) return std::nullopt;
  const auto number = whole_number_of(*value, name, max, min);
  if (number) return *number;
  refuse(name, number.error());
  return std::nullopt;
}

}  // namespace api
