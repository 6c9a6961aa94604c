# With --reuse, two concurrent runs get the same subnet.
- name: Create the subnet
  ansible.builtin.shell:
    cmd: >-
      ipam network carve {{ subnet.parent | quote }} --reuse --gateway first --output json
      --vrf={{ subnet.vrf | default('default') | quote }}
      --description={{ subnet.name | quote }} --prefix-length={{ subnet.prefix_length | quote }}
      {{ '--dry-run' if ansible_check_mode else '' }}
      --metadata=\"ansible_subnet={{ subnet_mark | replace('"', '""') | quote }}\"
      {%- for pair in (subnet.fields | default({})).items() -%}
      ,\"{{ pair | join('=') | replace('"', '""') | quote }}\"
      {%- endfor %}
  when: subnet_ids.split() | length == 0
  check_mode: false
  register: carved
  changed_when: carved.rc == 0 and 'reused' not in (carved.stdout | from_json)[0]

- name: Compare the subnet with vars.yml
  ansible.builtin.set_fact:
    found: >-
      {% set one = (carved.stdout | from_json)[0] if carved is not skipped else
          children.stdout | from_json | selectattr('id', '==', subnet_ids | trim) | first -%}
      {% set differences = [] if one.cidr.endswith('/' ~ subnet.prefix_length)
                          else ['prefix_length'] -%}
      {% for key, value in (subnet.fields | default({})).items()
          if one.metadata[key] | default('') | lower != value | lower -%}
        {% set _ = differences.append(key) -%}
      {% endfor -%}
      {{ {'id': one.id, 'cidr': one.cidr, 'differences': differences,
          'is_marked': one.metadata.ansible_subnet is defined} }}

# An allocator may not edit the subnet, so a failure is only a warning.
- name: Mark a subnet that was found by its description
  ansible.builtin.shell:
    cmd: >-
      ipam network edit {{ found.id | quote }} {{ '--dry-run' if ansible_check_mode else '' }}
      --metadata=\"ansible_subnet={{ subnet_mark | replace('"', '""') | quote }}\"
  when: not found.is_marked
  check_mode: false
  register: marked
  changed_when: marked.rc == 0
  failed_when: false

# Check mode cannot allocate in a subnet that does not exist yet.
- name: Find or allocate the addresses
  ansible.builtin.shell:
    cmd: >-
      ipam allocate {{ found.id | quote }} --reuse --output json
      --hostname={{ item.hostname | quote }}
      {{ '--dry-run' if ansible_check_mode else '' }}
      {% for pair in (item.fields | default({})).items() -%}
      {{ '--metadata=' if loop.first else ',' -}}
      \"{{ pair | join('=') | replace('"', '""') | quote }}\"
      {%- endfor %}
  loop: "{{ [] if ansible_check_mode and carved is changed else addresses }}"
  loop_control:
    label: "{{ item.hostname }}"
  check_mode: false
  register: allocated
  changed_when: allocated.rc == 0 and 'reused' not in allocated.stdout | from_json

- name: Keep the results for further tasks
  ansible.builtin.set_fact:
    ipam_subnet: "{{ found.cidr }}"
    ipam_addresses: >-
      {{ dict(addresses | map(attribute='hostname') | zip(
        allocated.results | map(attribute='stdout') | map('from_json') | map(attribute='ip'))) }}

- name: Show the results
  ansible.builtin.debug:
    msg:
      subnet: "{{ ipam_subnet }}"
      addresses: "{{ ipam_addresses }}"
      subnet_differs_in: "{{ found.differences }}"
      warnings: >-
        {{ ([carved, marked] + allocated.results) | map(attribute='stderr_lines', default=[])
          | flatten }}
