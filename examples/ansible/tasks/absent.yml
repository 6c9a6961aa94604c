- name: Release
  when: subnet_ids.split() | length == 1
  block:
    - name: List the addresses
      ansible.builtin.command: ipam list {{ subnet_ids }} --output json
      check_mode: false
      register: listed
      changed_when: false

    - name: Find the addresses
      ansible.builtin.set_fact:
        address_ids: >-
          {% set names = addresses | map(attribute='hostname') | map('lower') | map('trim', '.')
                        | list -%}
          {% for host in listed.stdout | from_json
            if host.hostname and host.hostname | lower in names
          %}{{ host.id }} {% else %}{{ '' }}{% endfor %}

    - name: Release the addresses
      ansible.builtin.command: >-
        ipam release {{ address_ids }} {{ '--dry-run' if ansible_check_mode else '' }}
      check_mode: false
      when: address_ids.split() | length > 0
      changed_when: true

    # In check mode, the addresses are still allocated, so ipam would refuse even a dry run.
    - name: Delete the subnet if it has no other addresses
      ansible.builtin.command: >-
        ipam network {{ 'show' if ansible_check_mode else 'delete' }} {{ subnet_ids }}
      check_mode: false
      when: address_ids.split() | length == listed.stdout | from_json | length
      changed_when: true
