---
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
