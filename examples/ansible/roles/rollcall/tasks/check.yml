---
# A unit with a usage error stays down after a restart. Any other result of the check may be temporary, and does not stop the play.
# install.sh has the same rule.
- name: Load new drop-ins, so that the check sees them
  ansible.builtin.systemd:
    daemon_reload: true

- name: Check the new settings
  # A usage error needs no response from AWS or etcd, so the play does not wait for a slow check.
  ansible.builtin.command:
    argv: [timeout, "30", "{{ rollcall_home }}/bin/{{ rollcall_tool }}", --check-unit, "{{ rollcall_unit }}"]
  register: rollcall_check
  changed_when: false
  failed_when: false

- name: Refuse a usage error
  when:
    - rollcall_check.rc == 64
    # A version before 0.5.0 does not know --check-unit, and prints no report.
    - rollcall_check.stdout | length > 0
    # A member that has its data starts despite some invalid values, such as those for backups.
    - rollcall_unit != 'etcd-in-group' or 'Unknown option' in rollcall_check.stderr
  block:
    - name: Restore the old options
      ansible.builtin.copy:
        content: "{{ rollcall_old_options.content | b64decode }}"
        dest: "/etc/default/{{ rollcall_options_file }}"
        mode: "0600"
      when: rollcall_new_options.changed | default(false) and rollcall_old_options.content is defined

    - name: Delete the options if the host had none
      ansible.builtin.file:
        path: "/etc/default/{{ rollcall_options_file }}"
        state: absent
      when: rollcall_new_options.changed | default(false) and not rollcall_options_found.stat.exists | default(true)

    # The old options may be valid only for the old version.
    - name: Restore the old command
      ansible.builtin.file:
        src: "{{ rollcall_old_command.stat.lnk_target }}"
        dest: "/usr/local/bin/{{ rollcall_tool }}"
        state: link
        follow: false
        force: true
      when: rollcall_old_command.stat.lnk_target is defined

    - name: Restore the old unit
      ansible.builtin.copy:
        content: "{{ rollcall_old_unit.content | b64decode }}"
        dest: "{{ rollcall_old_unit.source }}"
        mode: "0644"
      when: rollcall_old_unit.content is defined

    - name: Load the old unit
      ansible.builtin.systemd:
        daemon_reload: true

    - name: Stop before the restart
      ansible.builtin.fail:
        msg: >-
          {{ rollcall_unit }} would not start, so this host keeps its old settings:
          {{ rollcall_check.stderr }} {{ rollcall_check.stdout }}
