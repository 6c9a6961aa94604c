# Takes subnets from an existing network, and an address for each gateway and host.
# The server must run with --netbox-strict.

terraform {
  required_providers {
    netbox = {
      source  = "e-breuninger/netbox"
      version = "~> 5.7.0"
    }
  }
}

# The provider reads NETBOX_SERVER_URL, NETBOX_API_TOKEN and NETBOX_CA_CERT_FILE.
provider "netbox" {}

variable "parent" {
  description = "CIDR of the network that contains the subnets"
  type        = string
  default     = "10.20.0.0/16"
}

variable "subnets" {
  description = "Prefix length of each subnet"
  type        = map(number)
  default     = { "frontend" : 24, "backend" : 26 }
}

variable "hosts" {
  description = "Subnet of each host"
  type        = map(string)
  default     = { "app-01" : "frontend", "app-02" : "frontend", "sql-01" : "backend" }
}

data "netbox_prefix" "parent" {
  prefix = var.parent
}

resource "netbox_available_prefix" "subnet" {
  for_each         = var.subnets
  parent_prefix_id = data.netbox_prefix.parent.id
  vrf_id           = data.netbox_prefix.parent.vrf_id
  site_id          = data.netbox_prefix.parent.site_id
  tenant_id        = data.netbox_prefix.parent.tenant_id
  prefix_length    = each.value
  description      = each.key
  status           = "active"

  # ipam shows defaults and its own settings, such as dns.domain, as custom fields.
  lifecycle {
    ignore_changes = [custom_fields]
  }
}

# The router gets the first address of each subnet, because the hosts wait for this resource.
resource "netbox_available_ip_address" "gateway" {
  for_each    = var.subnets
  prefix_id   = netbox_available_prefix.subnet[each.key].id
  vrf_id      = data.netbox_prefix.parent.vrf_id
  description = "Gateway"
  status      = "active"

  lifecycle {
    ignore_changes = [custom_fields]
  }
}

resource "netbox_available_ip_address" "host" {
  for_each  = var.hosts
  prefix_id = netbox_available_prefix.subnet[each.value].id
  vrf_id    = data.netbox_prefix.parent.vrf_id
  dns_name  = each.key
  status    = "active"

  depends_on = [netbox_available_ip_address.gateway]

  lifecycle {
    ignore_changes = [custom_fields]
  }
}

output "subnets" {
  value = { for name, subnet in netbox_available_prefix.subnet : name => subnet.prefix }
}

output "gateways" {
  value = { for name, gateway in netbox_available_ip_address.gateway : name => gateway.ip_address }
}

output "addresses" {
  value = { for name, host in netbox_available_ip_address.host : name => host.ip_address }
}
