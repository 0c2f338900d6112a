---
# The role has no handlers and sets no facts. It reads the host's state, so the next run completes an interrupted one.
- name: Require a version of Ansible that updates the time of a replaced file
  ansible.builtin.assert:
    that: ansible_version.full is not match('2[.]17[.][0-4]([^0-9]|$)')
    fail_msg: With Ansible 2.17.0 to 2.17.4, changed settings would cause no restart. Use 2.17.5 or later.
    quiet: true

- name: Require valid units
  ansible.builtin.assert:
    that:
      - rollcall_host_version is defined
      - rollcall_host_names | reject('match', rollcall_host_pattern) | list == []
      - rollcall_host_names | unique | list == rollcall_host_names
      - rollcall_host_units | map('list') | flatten | difference(['name', 'settings']) | list == []
      - rollcall_host_settings.values() | reject('string') | list == []
      - rollcall_host_settings.values() | map('trim') | reject | list == []
      - rollcall_host_settings | select('match', 'etcd-watch') | list == []
    fail_msg: >-
      Set rollcall_host_version, and list each unit once, with a name from the role's README.md and optionally its settings
      as a string that is not empty. etcd-watch has no settings of its own. The list has these names: {{ rollcall_host_names | join(', ') }}
    quiet: true

# Otherwise a handler could restart a unit without its new drop-in, and the unit would then seem to be up to date.
- name: Load the drop-ins of earlier tasks
  ansible.builtin.systemd:
    daemon_reload: true
  when: rollcall_host_start | bool

- name: Run the handlers of earlier tasks
  ansible.builtin.meta: flush_handlers

- name: Install the tools and the settings
  ansible.builtin.import_tasks: install.yml

- name: Enable the units
  ansible.builtin.systemd:
    name: "{{ item }}"
    enabled: true
  loop: "{{ rollcall_host_names }}"
  # Check mode does not install the units of a new tool.
  when: not ansible_check_mode or item not in rollcall_host_missing.results | select('changed') | map(attribute='item')

- name: Bring the units into service
  when: rollcall_host_start | bool and rollcall_host_names | length > 0 and not ansible_check_mode
  any_errors_fatal: true
  block:
    # The first members of an etcd cluster wait for each other, so this task waits for no unit.
    - name: Start the units that are down
      ansible.builtin.systemd:
        name: "{{ item }}"
        state: restarted
        no_block: true
      loop: "{{ rollcall_host_down }}"

    # This task also runs if nothing has changed, so that no other host restarts while this one is out of service.
    # The systemd module would not wait, because it treats a unit that is still starting as started.
    - name: Wait until the units are ready
      ansible.builtin.command: timeout {{ rollcall_host_timeout }} systemctl start {{ rollcall_host_names | join(' ') }}
      changed_when: false

    # The loop gives each host its own include, and these run in sequence. Unlike a throttle, they stop at the first failure.
    - name: Restart the outdated units, one host at a time
      ansible.builtin.include_tasks: restart.yml
      loop: ["{{ inventory_hostname }}"]
      when: rollcall_host_restart | bool and rollcall_host_outdated | length > 0
