- name: Find or create the subnet
  ansible.builtin.shell:
    cmd: >-
      ipam network carve {{ subnet.parent | quote }} --reuse --gateway first --output json
      --vrf={{ subnet.vrf | default('default') | quote }}
      --description={{ subnet.name | quote }} --prefix-length={{ subnet.prefix_length | quote }}
      {{ '--dry-run' if ansible_check_mode else '' }}
      {% for pair in (subnet.fields | default({})).items() -%}
      {{ '--metadata=' if loop.first else ',' -}}
      \"{{ pair | join('=') | replace('"', '""') | quote }}\"
      {%- endfor %}
  check_mode: false
  register: carved
  changed_when: carved.rc == 0 and 'reused' not in (carved.stdout | from_json)[0]

# Check mode cannot allocate in a subnet that does not exist yet.
- name: Find or allocate the addresses
  ansible.builtin.shell:
    cmd: >-
      ipam allocate {{ (carved.stdout | from_json)[0].id | quote }} --reuse --output json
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
    ipam_subnet: "{{ (carved.stdout | from_json)[0].cidr }}"
    ipam_addresses: >-
      {{ dict(addresses | map(attribute='hostname') | zip(
        allocated.results | map(attribute='stdout') | map('from_json') | map(attribute='ip'))) }}

- name: Show the results
  ansible.builtin.debug:
    msg:
      subnet: "{{ ipam_subnet }}"
      addresses: "{{ ipam_addresses }}"
      warnings: "{{ ([carved] + allocated.results) | map(attribute='stderr_lines') | flatten }}"
