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
  tasks:
    - name: Allocate or release
      ansible.builtin.include_tasks: "tasks/{{ state }}.yml"
