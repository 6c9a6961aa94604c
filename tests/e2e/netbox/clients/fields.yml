- hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - netbox.netbox.netbox_prefix:
        netbox_url: "{{ url }}"
        netbox_token: any
        data: {prefix: 10.0.0.0/24, custom_fields: {rack_unit: 42, monitored: true}}
    - netbox.netbox.netbox_ip_address:
        netbox_url: "{{ url }}"
        netbox_token: any
        data: {address: 10.0.0.9/24, custom_fields: {rack_unit: 0, monitored: false}}
