#include "server/config/secret.hpp"

#include "base/entropy.hpp"

namespace server {

std::string new_secret() { return "ipam_" + base::to_hex(base::fresh_secret()); }

std::string new_cluster_secret() { return "ipam_cluster_" + base::to_hex(base::fresh_secret()); }

}  // namespace server
