---
# The second command waits for a unit that systemd restarts because it follows one of the outdated units.
- name: Restart the units, and wait until they are ready
  ansible.builtin.command: >-
    timeout {{ rollcall_host_timeout }} sh -c
    "systemctl restart {{ rollcall_host_outdated | join(' ') }} && systemctl start {{ rollcall_host_names | join(' ') }}"
  changed_when: true
