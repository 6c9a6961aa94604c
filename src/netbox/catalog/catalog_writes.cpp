// Turns a request that writes labels or VLANs into one command, and renders its outcome.
#include <fmt/format.h>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/steps/write.hpp"
#include "ipam/model/released_text.hpp"
#include "netbox/catalog/catalog_display.hpp"
#include "netbox/catalog/catalog_form.hpp"
#include "netbox/catalog/catalog_handlers.hpp"
#include "netbox/core/page.hpp"

namespace netbox {
namespace {

constexpr std::size_t catalog_body_bytes_max = 1 << 20;

class CatalogSubmission {
 public:
  CatalogSubmission(const api::Call& call, const CatalogModel& model)
      : display_(call, model), method_(call.request.method), id_(call.id) {}

  // Parses the body. Returns a response if the body is invalid or there is nothing to do.
  api::Refusable<> read(const http::Request& request) {
    json::value body = json::object();
    if (!request.body.empty() && (id_.empty() || method_ != http::Method::delete_)) {
      auto parsed = api::read_json_body(request, catalog_body_bytes_max);
      if (!parsed) return std::unexpected(parsed.error());
      body = *std::move(parsed);
    }
    is_array_ = body.is_array();
    if (is_array_)
      objects_ = std::move(body.get_array());
    else
      objects_.push_back(std::move(body));
    const auto must_be = [](std::string_view what) {
      return api::problem(api::Problem::invalid_json, fmt::format("the body must be {}", what));
    };
    if (method_ != http::Method::post && is_array_ != id_.empty())
      return std::unexpected(
          must_be(is_array_ ? "one object" : "an array of objects, each with its id"));
    if (objects_.size() > results_max)
      return std::unexpected(must_be(fmt::format("an array of at most {} objects", results_max)));
    for (const json::value& object : objects_)
      if (!object.is_object()) return std::unexpected(must_be("an object, or an array of objects"));
    if (objects_.empty()) return std::unexpected(success({}));
    return {};
  }

  api::Task<http::Response> run(api::Steps& steps, api::Write& write) {
    if (!write.early_response)
      write.early_response = api::refusal_in(complete(steps.state(), write.command));
    const api::Decided* const decided = co_await api::propose(steps, write);
    co_return render(steps.state(), decided->outcome);
  }

 private:
  // Fills in the command, or returns the response that takes its place.
  api::Refusable<> complete(const ipam::StateMachine& state, ipam::Command& command) {
    CatalogRequest request{state, display_.caller(), display_.model(), method_};
    for (std::size_t i = 0; i < objects_.size(); ++i) {
      CatalogForm item(request, objects_[i].get_object());
      if (method_ == http::Method::post) item.form().pass_over({"id"});
      const auto id = id_.empty() ? item.form().number("id") : api::parse_whole_number(id_);
      if (method_ == http::Method::post && id_.empty())
        item.create();
      else if (method_ == http::Method::post)
        item.take_vlan(id.value_or(0));
      else if (id)
        item.change(*id);
      else if (!id_.empty())
        item.change_tag(id_);
      else
        return std::unexpected(refused(i, {"id", "is required"}));
      if (item.refusal()) return std::unexpected(*item.refusal());
      owners_.resize(request.operations.size(), i);
      if (method_ == http::Method::delete_) continue;
      if (const auto error = item.form().error()) return std::unexpected(refused(i, *error));
    }
    if (request.operations.empty()) return std::unexpected(api::no_content());
    if (request.operations.size() == 1)
      command.body = std::move(request.operations.front().body);
    else
      command.body = ipam::Transaction{std::move(request.operations)};
    return {};
  }

  http::Response render(const ipam::StateMachine& state, const ipam::Outcome& outcome) const {
    if (const auto* error = std::get_if<ipam::Error>(&outcome)) return refused(*error);
    const auto* const several = std::get_if<ipam::Outcomes>(&outcome);
    json::array all;
    for (const ipam::Outcome& one :
         several ? std::span(several->of_operations) : std::span(&outcome, 1)) {
      const auto* const label = std::get_if<ipam::Label>(&one);
      if (label != nullptr && label->kind == display_.model().kind)
        all.push_back(display_.object(state, *label));
      if (const auto* vlan = std::get_if<ipam::Vlan>(&one))
        all.push_back(display_.object(state, *vlan));
    }
    return success(std::move(all));
  }

  http::Response success(json::array all) const {
    if (method_ == http::Method::delete_) return api::no_content();
    const int status = method_ == http::Method::post ? 201 : 200;
    if (is_array_ || all.empty()) return answer(status, std::move(all));
    return answer(status, all.front());
  }

  // Converts an error into a response. A duplicate VLAN or label is reported as a field error, as
  // NetBox does.
  http::Response refused(const ipam::Error& error) const {
    const std::string detail = ipam::detail_for_users(error);
    const std::size_t operation = error.operation.value_or(0);
    const std::size_t index = operation < owners_.size() ? owners_[operation] : 0;
    if (error.code == ipam::ErrorCode::vlan_exists) return refused(index, {"vid", detail});
    if (error.code == ipam::ErrorCode::invalid_field) return refused(index, {"__all__", detail});
    if (error.code == ipam::ErrorCode::label_exists)
      return refused(index, {ipam::facts_of(error).holder.empty() ? "slug" : "name", detail});
    return api::problem(api::problem_of(error.code), detail);
  }

  http::Response refused(std::size_t index, const FieldError& error) const {
    return field_refusal(error, is_array_, index, objects_.size());
  }

  const CatalogDisplay display_;
  const http::Method method_;
  const std::string id_;  // from the path
  json::array objects_;
  bool is_array_ = false;
  // For each operation, the index of the request object that it came from.
  std::vector<std::size_t> owners_;
};

api::Body submit_to_catalog(const api::Call& call, const CatalogModel& model) {
  const auto submission = std::make_shared<CatalogSubmission>(call, model);
  if (auto checked = submission->read(call.request); !checked) return api::Answer{checked.error()};
  api::Write write;
  write.run = std::bind_front(&CatalogSubmission::run, submission);
  return write;
}

}  // namespace

api::Body write_catalog(const api::Call& call) {
  return submit_to_catalog(call, catalog_model_of(call));
}

api::Body take_available_vlans(const api::Call& call) {
  return submit_to_catalog(call, vlan_model());
}

}  // namespace netbox
