# first_available and `state: new` allocate again on each run, as in NetBox, so they need `when`.
- hosts: localhost
  connection: local
  gather_facts: false
  module_defaults:
    netbox.netbox.netbox_prefix: &server {netbox_url: "{{ url }}", netbox_token: any}
    netbox.netbox.netbox_ip_address: *server
  tasks:
    - netbox.netbox.netbox_prefix:
        data: {prefix: 10.0.0.0/16, vrf: blue, status: Container, description: Campus,
               tags: [not-used-before, Web Tier], custom_fields: {building: north}}
      register: campus
    - netbox.netbox.netbox_prefix:
        data: {parent: 10.0.0.0/16, prefix_length: 24, vrf: blue, description: Servers}
        first_available: true
      when: campus is changed
    - netbox.netbox.netbox_ip_address:
        data: {prefix: 10.0.0.0/24, vrf: blue, dns_name: next, tags: [not-used-before]}
        state: new
      when: campus is changed
    - netbox.netbox.netbox_ip_address:
        data: {address: 10.0.0.9, vrf: blue, dns_name: vip, role: VIP, status: Reserved,
               tags: [Web Tier]}
    - netbox.netbox.netbox_ip_address:
        data: {address: 192.0.2.1/24, dns_name: gw}
    - netbox.netbox.netbox_ip_address:
        data: {address: 192.0.2.2/24}
        state: absent
