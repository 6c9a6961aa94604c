#include "netbox/tags.hpp"

#include <fmt/format.h>

#include "api/core/render.hpp"
#include "base/ascii.hpp"
#include "netbox/filter.hpp"
#include "netbox/handlers.hpp"
#include "netbox/page.hpp"

namespace netbox {
namespace {

// Over the tags of the networks, then of the allocations, that the caller may see.
class TagWalk : public Walk {
 public:
  explicit TagWalk(api::Caller caller) : caller_(std::move(caller)) {}

 protected:
  virtual bool see(const std::string& tag) = 0;  // false: that is enough
  virtual http::Response finish() = 0;

 private:
  std::optional<http::Response> go_on(const ipam::PinnedView& plan) override {
    bool wants_more = true;
    const auto visit = [&](ipam::NetworkId in, const std::vector<std::string>& tags) {
      if (!may_visit()) return false;
      if (tags.empty() || !caller_.network(plan, in)) return true;
      charge(tags.size());
      for (const std::string& tag : tags) wants_more = wants_more && see(tag);
      return wants_more;
    };
    if (!allocation_)
      plan.visit_networks(network_, [&](const ipam::Network& network) {
        network_ = network.id;
        return visit(network.id, network.tags);
      });
    if (wants_more && !is_spent())
      plan.visit_allocations(allocation_, [&](const ipam::Allocation& allocation) {
        allocation_ = allocation.id;
        return visit(allocation.network_id, allocation.tags);
      });
    if (is_spent()) return std::nullopt;
    return finish();
  }

  const api::Caller caller_;
  ipam::NetworkId network_;        // the next ones to look at
  ipam::AllocationId allocation_;  // none while networks are left
};

class TagSurvey : public TagWalk {
 public:
  TagSurvey(const api::Caller& caller, std::shared_ptr<TagNames> names)
      : TagWalk(caller),
        names_(std::move(names)),
        missing_(names_->by_id.size() + names_->by_slug.size()) {}

 private:
  bool see(const std::string& tag) override {
    const auto fill = [&](auto& names, const auto& key) {
      const auto found = names.find(key);
      if (found == names.end() || !found->second.empty()) return;
      found->second = tag;
      --missing_;
    };
    fill(names_->by_id, tag_id(tag));
    fill(names_->by_slug, slug_of(tag));
    return missing_ > 0;
  }
  http::Response finish() override { return api::no_content(); }

  const std::shared_ptr<TagNames> names_;
  std::size_t missing_;
};

class OneTag : public TagWalk {
 public:
  explicit OneTag(const api::Call& call) : TagWalk(call.caller), display_(call), id_(id_of(call)) {}

 private:
  bool see(const std::string& tag) override {
    if (tag_id(tag) == id_) name_ = tag;
    return name_.empty();
  }
  http::Response finish() override {
    return name_.empty() ? not_found("tag", id_) : answer(200, display_.tag(name_));
  }

  const Display display_;
  const std::uint64_t id_;
  std::string name_;
};

// Clients look a tag up before they use it, and none has to be made here: so one that is asked for
// by name or slug is always there.
class TagList : public TagWalk {
 public:
  TagList(const api::Call& call, Filter filter, Page page)
      : TagWalk(call.caller),
        display_(call),
        filter_(std::move(filter)),
        page_(std::move(page)),
        unused_slugs_(filter_.slugs) {}

 private:
  bool see(const std::string& tag) override {
    if (!filter_.names.empty()) return false;
    if (!filter_.admits_tag(tag)) return true;
    // Of several with one slug the first: a client expects one.
    const bool is_by_slug = !filter_.slugs.empty();
    if (!is_by_slug || std::erase(unused_slugs_, slug_of(tag)) > 0) found_[tag_id(tag)] = tag;
    return is_by_slug ? !unused_slugs_.empty() : found_.size() <= tags_found_max;
  }

  http::Response finish() override {
    if (found_.size() > tags_found_max)
      return api::invalid_parameter(fmt::format(
          "more than {} tags are in use: filter them by name or slug", tags_found_max));
    for (const std::string& name : filter_.names.empty() ? unused_slugs_ : filter_.names)
      if (!api::check_tag("tag", name) && filter_.admits_tag(name)) found_[tag_id(name)] = name;
    for (const auto& [id, name] : found_) {
      if (!page_.counts(id)) continue;
      json::object tag = display_.tag(name);
      // Ansible asks by slug and sends back the id alone, maybe to another node. No number leads
      // back to a tag that nothing carries: until something does, its slug stands in.
      if (filter_.names.empty() && std::erase(unused_slugs_, name) > 0 && tag.contains("id"))
        tag["id"] = name;
      page_.add(tag);
    }
    return page_.response();
  }

  const Display display_;
  const Filter filter_;
  Page page_;
  std::vector<std::string> unused_slugs_;  // so far
  std::map<std::uint64_t, std::string> found_;
};

}  // namespace

// FNV-1a. Clients keep ids: it stays as it is.
std::uint64_t tag_id(std::string_view name) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return (hash >> 12) + 1;
}

std::string slug_of(std::string_view name) {
  std::string slug;
  for (const char c : base::lower_case(name)) {
    const bool is_of_word = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' ||
                            static_cast<unsigned char>(c) >= 0x80;
    if (is_of_word) slug += c;
    else if ((c == ' ' || c == '-' || c == '.') && !slug.ends_with('-')) slug += '-';
  }
  return slug.empty() ? std::to_string(tag_id(name)) : slug;
}

std::shared_ptr<api::ListReader> find_tags(const api::Caller& caller,
                                           const std::shared_ptr<TagNames>& names) {
  return std::make_shared<TagSurvey>(caller, names);
}

api::Body list_tags(const api::Call& call) {
  auto filter = Filter::read(call.query);
  if (!filter) return api::Answer{filter.error()};
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  return api::ReadList{call.consistency,
                       std::make_shared<TagList>(call, *std::move(filter), *std::move(page))};
}

api::Body get_tag(const api::Call& call) {
  return api::ReadList{call.consistency, std::make_shared<OneTag>(call)};
}

}  // namespace netbox
