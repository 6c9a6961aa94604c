# Creates a site with everything that belongs to it. A second run must change nothing.
- hosts: localhost
  connection: local
  gather_facts: false
  module_defaults:
    netbox.netbox.netbox_tag: &server {netbox_url: "{{ url }}", netbox_token: any}
    netbox.netbox.netbox_tenant: *server
    netbox.netbox.netbox_site: *server
    netbox.netbox.netbox_ipam_role: *server
    netbox.netbox.netbox_vlan_group: *server
    netbox.netbox.netbox_vlan: *server
    netbox.netbox.netbox_vrf: *server
    netbox.netbox.netbox_prefix: *server
    netbox.netbox.netbox_ip_address: *server
  tasks:
    - netbox.netbox.netbox_tag:
        data: {name: Web Tier, description: Public, color: ff0000}
    - netbox.netbox.netbox_tenant:
        data: {name: Acme Ltd, description: Customer}
    - netbox.netbox.netbox_site:
        data: {name: London, status: Planned, facility: LD8, tenant: Acme Ltd,
               time_zone: Europe/London, tags: [Web Tier]}
    - netbox.netbox.netbox_ipam_role:
        data: {name: Servers, weight: 500}
    - netbox.netbox.netbox_vlan_group:
        data: {name: Fabric, scope_type: dcim.site, scope: London, min_vid: 100, max_vid: 199}
    - netbox.netbox.netbox_vlan:
        data: {name: web, vid: 100, site: London, vlan_group: Fabric, tenant: Acme Ltd,
               vlan_role: Servers, status: Reserved, tags: [Web Tier]}
    - netbox.netbox.netbox_vrf:
        data: {name: red, description: Production}
    - netbox.netbox.netbox_prefix:
        data: {prefix: 10.0.0.0/24, vrf: red, site: London, tenant: Acme Ltd, prefix_role: Servers,
               vlan: {name: web, site: London, tenant: Acme Ltd, vlan_group: Fabric}}
    - netbox.netbox.netbox_ip_address:
        data: {address: 10.0.0.5/24, vrf: red, tenant: Acme Ltd, dns_name: web.example.com.}
