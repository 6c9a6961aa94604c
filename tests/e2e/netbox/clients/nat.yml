# Maps an outside address to an inside one. A second run must change nothing.
- hosts: localhost
  connection: local
  gather_facts: false
  module_defaults:
    netbox.netbox.netbox_ip_address: {netbox_url: "{{ url }}", netbox_token: any}
  tasks:
    - netbox.netbox.netbox_ip_address:
        data: {address: 203.0.113.5/24, nat_inside: {address: 10.0.0.5/24}}
