// Routes requests for the IPAM part of NetBox's API, which is served under /api, next to the native
// /api/v1. Each request becomes an api::Action, as in api::route(). This code does no I/O.
#pragma once

#include <span>
#include <string_view>

#include "api/core/route_table.hpp"

namespace netbox {

class Bookmarks;

// Returns true if the path is below /api but not below a version of the native API.
bool has_path(std::string_view path);
// Returns true if the request needs no authentication. This is needed because pynetbox requests the
// version without sending its token.
bool is_open(const http::Request& request);

// Returns the action for a request. If `bookmarks` is nullptr, each page scans its whole list.
// Otherwise the bookmarks must outlive the action. docs/reference/netbox-api.md describes the
// strict mode.
// REQUIRES: has_path(request.path).
api::Action route(const http::Request& request, const api::Identity& identity,
                  Bookmarks* bookmarks = nullptr, bool is_strict = false);
// Converts a problem document to NetBox's error format. Every response passes through here,
// including those that the server creates outside a handler.
http::Response translated(http::Response response);

// Returns the routes. Their patterns are relative to /api.
std::span<const api::Route> route_table();

}  // namespace netbox
