---
# Of several handlers with one name, Ansible runs only the last, so your own "Restart the unit" replaces the role's. Ansible skips
# a handler on a host where its use of the role has a false condition. The handlers without a name therefore run for each use.

# Unless the role has already notified "Restart the unit", this notification comes from your own task.
- listen:
    - Restart the unit
    - "rollcall : Restart the unit"
  ansible.builtin.set_fact:
    rollcall_requested: true
  when: not rollcall_notified | default(false)

# The check is in a handler, because tasks after the role can complete the settings.
- listen: Apply the changes of Rollcall
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/apply.yml"
  when: rollcall_uses | default([]) | length > 0

- listen: Apply the changes of Rollcall
  ansible.builtin.set_fact:
    rollcall_notified: true
  when: rollcall_affected | length > 0 and not rollcall_notified
  changed_when: true
  notify: Restart the unit

# Older versions of Ansible bind a task's notification to the uses that are loaded by then, and miss a later include_role.
- listen: Apply the changes of Rollcall
  ansible.builtin.debug:
    msg: the changes of Rollcall are checked
  changed_when: true
  notify:
    - Note that the last use of the role applies to this host
    - Restart the remaining units of Rollcall
    - Allow the next restart

- name: Note that the last use of the role applies to this host
  ansible.builtin.set_fact:
    rollcall_has_restart_handler: true

# If Ansible will skip "Restart the unit", the host's own last use restarts the units.
- listen: Restart the remaining units of Rollcall
  ansible.builtin.systemd:
    name: "{{ rollcall_changed_unit }}"
    state: restarted
  loop: "{{ rollcall_affected | selectattr('restarts') | map(attribute='unit') | unique | reject('in', rollcall_handled) | list }}"
  loop_control:
    loop_var: rollcall_changed_unit
  throttle: 1
  async: "{{ 0 if ansible_check_mode else 1800 }}"
  poll: 5
  when: not rollcall_has_restart_handler and rollcall_unit | default('') == rollcall_last_unit

- listen: Restart the remaining units of Rollcall
  ansible.builtin.set_fact:
    rollcall_handled: "{{ rollcall_handled + rollcall_affected | map(attribute='unit') | list }}"
    rollcall_affected: []
  when: not rollcall_has_restart_handler and rollcall_unit | default('') == rollcall_last_unit

# Waits until the units are ready, which is when an instance is in service, and only then goes on to the next host.
# If your own task notifies this handler, it also restarts the unit of the role's last use.
- name: Restart the unit
  ansible.builtin.systemd:
    name: "{{ rollcall_changed_unit }}"
    state: restarted
  loop: >-
    {{ (rollcall_affected | default([]) | selectattr('restarts') | map(attribute='unit') | list
    + ([rollcall_unit] if rollcall_restarts_last_unit | bool else [])) | unique
    | reject('in', rollcall_excluded) | reject('in', rollcall_handled | default([])) | list }}
  loop_control:
    loop_var: rollcall_changed_unit
  register: rollcall_restarted
  vars:
    rollcall_affected_units: "{{ rollcall_affected | default([]) | map(attribute='unit') | list }}"
    # If a task after the role has changed the setting to false, no unit restarts.
    rollcall_excluded: >-
      {{ [] if rollcall_restart | bool
      else [rollcall_unit] + (rollcall_affected_units if rollcall_restarting_unit | default(none) == rollcall_unit else []) }}
    # Such a task can also have changed it to true. A unit that this play has started already runs the new version.
    rollcall_restarts_last_unit: >-
      {{ (rollcall_requested | default(false) or not rollcall_notified | default(false) or rollcall_unit in rollcall_affected_units)
      and rollcall_unit | length > 0 and rollcall_before.status.ActiveState | default('inactive') not in ['inactive', 'failed'] }}
  # In an included file, the throttle would have no effect with the strategy "free".
  throttle: 1
  # The task fails if the instance is not in service within this time. With --take-turns, the restart can first wait 11 minutes.
  async: "{{ 0 if ansible_check_mode else 1800 }}"
  poll: 5

# If a task has notified an earlier use's "Restart the unit", the last use must not restart the same units again.
- listen: Apply the changes of Rollcall
  ansible.builtin.set_fact:
    rollcall_handled: "{{ rollcall_handled + rollcall_restarted.results | default([]) | map(attribute='rollcall_changed_unit') | list }}"

- name: Allow the next restart
  ansible.builtin.set_fact:
    rollcall_affected: []
    rollcall_handled: []
    rollcall_notified: false
