# Allocates the subnet and the addresses of vars.yml, or releases them with `-e state=absent`.
#
# The ipam command finds a working node, and retries a write without applying it twice. The tasks
# run it with `shell` and quote every value, because `command` would expand a $NAME inside a value.
# Only IDs and addresses from its responses are stored in facts.
- name: Manage a subnet and its addresses
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    state: present
    # The subnet carries this value in its metadata ansible_subnet.
    subnet_mark: >-
      {{ subnet.name }}/{{ subnet.fields.site | default('') | lower
      }}/{{ subnet.fields.tenant | default('') | lower }}
  tasks:
    - name: Look for the subnet
      ansible.builtin.import_tasks: tasks/find.yml

    - name: Allocate or release
      ansible.builtin.include_tasks: "tasks/{{ state }}.yml"
