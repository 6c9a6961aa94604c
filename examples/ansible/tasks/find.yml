- name: List the subnets
  ansible.builtin.shell:
    cmd: >-
      ipam network list --within={{ subnet.parent | quote }} --output json
      --vrf={{ subnet.vrf | default('default') | quote }}
  check_mode: false
  register: children
  changed_when: false

# The mark identifies a subnet whatever its size, description and labels are. Without it, the
# closest match by description is used. A release accepts no doubtful match, because a second run
# could otherwise delete somebody else's subnet of the same name.
- name: Find the subnet
  ansible.builtin.set_fact:
    subnet_ids: >-
      {% set matches = [] -%}
      {% for child in children.stdout | from_json if child.cidr != subnet.parent | lower -%}
        {% set labels = namespace(missing=0, extra=0, other=0) -%}
        {% for key in ['site', 'tenant'] -%}
          {% set wanted = subnet.fields[key] | default('') | lower -%}
          {% set held = child.metadata[key] | default('') | lower -%}
          {% if wanted and not held %}{% set labels.missing = labels.missing + 1 -%}
          {% elif held and not wanted %}{% set labels.extra = labels.extra + 1 -%}
          {% elif held != wanted %}{% set labels.other = labels.other + 1 %}{% endif -%}
        {% endfor -%}
        {% set mark = child.metadata.ansible_subnet | default('') -%}
        {% set is_marked = mark == subnet_mark -%}
        {% set has_size = child.cidr.endswith('/' ~ subnet.prefix_length) -%}
        {% set may_be_resized = state == 'present' and not mark and not labels.missing
                                and child.status | default('active') == 'active' -%}
        {% if state == 'present' and is_marked
              or not labels.other and (state == 'present' or not labels.missing) and (is_marked
              or child.description == subnet.name | string and (has_size or may_be_resized)) -%}
          {% set distance = [] if is_marked or state == 'absent'
                            else [labels.missing, not has_size, labels.extra] -%}
          {% set _ = matches.append([distance, child.id]) -%}
        {% endif -%}
      {% endfor -%}
      {% for distance, id in matches if distance == (matches | min)[0]
      %}{{ id }} {% else %}{{ '' }}{% endfor %}

# The site or the tenant may have been renamed, but the subnet may also have a new owner.
- name: Refuse to release a subnet with other labels
  ansible.builtin.fail:
    msg: >-
      The subnet {{ marked_ids | join(', ') }} has this playbook's mark but another site or tenant,
      so nothing was released. If the subnet is still yours, restore its site and tenant, or
      release its hosts and delete it with the ipam command.
  vars:
    marked_ids: >-
      {{ children.stdout | from_json | selectattr('metadata.ansible_subnet', 'defined')
         | selectattr('metadata.ansible_subnet', 'equalto', subnet_mark)
         | map(attribute='id') | list }}
  when: state == 'absent' and not subnet_ids.split() and marked_ids | length > 0

- name: Refuse an ambiguous name
  ansible.builtin.fail:
    msg: >-
      Several subnets match ({{ subnet_ids | trim }}), so nothing was changed.
      Give the site or the tenant, or change the description and the metadata ansible_subnet of
      the other subnets.
  when: subnet_ids.split() | length > 1
