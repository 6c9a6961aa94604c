- name: List the subnets
  ansible.builtin.shell:
    cmd: >-
      ipam network list --within={{ subnet.parent | quote }} --output json
      --vrf={{ subnet.vrf | default('default') | quote }}
  check_mode: false
  register: children
  changed_when: false

# Unlike --reuse, this accepts no subnet that lacks the site or the tenant. A second run could
# otherwise delete somebody else's subnet of the same name.
- name: Find the subnet
  ansible.builtin.set_fact:
    subnet_ids: >-
      {% for child in children.stdout | from_json
        if child.description == subnet.name | string
        and child.cidr.endswith('/' ~ subnet.prefix_length)
        and subnet.fields.site | default('') | lower
            in ['', child.metadata.site | default('') | lower]
        and subnet.fields.tenant | default('') | lower
            in ['', child.metadata.tenant | default('') | lower]
      %}{{ child.id }} {% else %}{{ '' }}{% endfor %}

- name: Refuse an ambiguous name
  ansible.builtin.fail:
    msg: >-
      Several subnets match ({{ subnet_ids | trim }}), so nothing was released.
      Give the site or the tenant, or rename a subnet.
  when: subnet_ids.split() | length > 1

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
