---
# The check is a handler, because tasks after the role can complete the settings.
- name: Check the changes
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/check.yml"

# Waits until the unit is ready, which is when an instance is in service, and only then goes on to the next host.
- name: Restart the unit
  ansible.builtin.systemd:
    name: "{{ rollcall_unit }}"
    state: restarted
  throttle: 1
  # The task fails if the instance is not in service within this time. With --take-turns, the restart can first wait 11 minutes.
  async: 1800
  poll: 5
  when:
    - rollcall_restart and rollcall_unit | length > 0
    # A unit that this play has started already runs the new version.
    - rollcall_before.status.ActiveState not in ['inactive', 'failed']

# A later task or the restart may have repaired the unit.
- name: Require that the unit has not failed
  ansible.builtin.script: "watch-start.sh {{ rollcall_suspect.key | quote }} {{ rollcall_suspect.value }}"
  loop: "{{ rollcall_suspects | default({}) | dict2items }}"
  loop_control:
    loop_var: rollcall_suspect
  changed_when: false
