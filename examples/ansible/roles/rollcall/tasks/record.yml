---
# A play can use this role several times, and units share commands, unit files and options. Only the first use changes a shared
# file, so the role keeps these facts for apply.yml:
#
#   rollcall_changed_files  Every file that the role has changed in this run, in order.
#   rollcall_covered        For each unit, the number of these changes that an earlier use or flush has covered.
#   rollcall_uses           The uses of the role since its handlers last ran.
- name: List the unit's environment files
  ansible.builtin.command:
    argv: [systemctl, show, --value, --property=EnvironmentFiles, --, "{{ rollcall_unit }}"]
  register: rollcall_environment
  when: rollcall_before.status is defined
  check_mode: false
  changed_when: false

- name: Record the changed files and the unit
  vars:
    rollcall_command: "/usr/local/bin/{{ rollcall_tool }}"
    rollcall_unit_path: "/etc/systemd/system/{{ rollcall_unit | regex_replace('@.*', '@') }}.service"
    rollcall_options_path: "/etc/default/{{ rollcall_options_file }}"
    rollcall_state: "{{ rollcall_before.status.ActiveState | default('inactive') }}"
    rollcall_all_changes: >-
      {{ rollcall_changed_files | default([])
      + ([rollcall_command] if rollcall_use.has_new_command else [])
      + ([rollcall_unit_path] if rollcall_use.has_new_unit else [])
      + ([rollcall_options_path] if rollcall_use.has_new_options else []) }}
    rollcall_use:
      unit: "{{ rollcall_unit }}"
      command: "{{ rollcall_command }}"
      files: >-
        {{ [rollcall_command, rollcall_unit_path] + ([rollcall_options_path] if rollcall_options | length > 0 else [])
        + rollcall_environment.stdout_lines | default([]) | map('regex_replace', ' [(]ignore_errors=.*', '') | list }}
      covered: "{{ (rollcall_covered | default({})).get(rollcall_unit, 0) }}"
      was_running: "{{ rollcall_state not in ['inactive', 'failed'] }}"
      # A unit that this play starts already runs the new version.
      restarts: "{{ rollcall_restart | bool and rollcall_state not in ['inactive', 'failed'] }}"
      awaits_restart: "{{ rollcall_restart | bool and rollcall_state == 'active' and not rollcall_unit.endswith('.timer') }}"
      # A stopped unit may be part of an image build, and has nothing to keep except for old options.
      is_protected: >-
        {{ rollcall_unit | length > 0 and (rollcall_state in ['active', 'activating']
        or (rollcall_new_options.changed | default(false) and rollcall_old_options.content is defined)) }}
      has_new_command: "{{ rollcall_new_command.changed | default(false) }}"
      has_new_unit: "{{ rollcall_new_unit.changed | default(false) }}"
      has_new_options: "{{ rollcall_new_options.changed | default(false) }}"
      options_file: "{{ rollcall_options_path }}"
      had_options: "{{ rollcall_options_found.stat.exists | default(true) }}"
      old_options: "{{ rollcall_old_options | default({}) }}"
      old_command: "{{ rollcall_old_command.stat | default({}) }}"
      old_unit: "{{ rollcall_old_unit | default({}) }}"
  ansible.builtin.set_fact:
    rollcall_changed_files: "{{ rollcall_all_changes }}"
    rollcall_covered: "{{ rollcall_covered | default({}) | combine({rollcall_unit: rollcall_all_changes | length}) }}"
    # A use's rollcall_restart overrules the earlier uses of its unit, which can be from an earlier play. The value false also
    # overrules the uses that need a restart only because of this use's changes.
    rollcall_uses: >-
      {%- set uses = [] -%}
      {%- for use in rollcall_uses | default([]) -%}
      {%- set was_affected = rollcall_changed_files[use.covered | int:] | intersect(use.files) | length > 0 -%}
      {%- set is_affected = rollcall_all_changes[use.covered | int:] | intersect(use.files) | length > 0 -%}
      {%- set is_overruled = not rollcall_restart | bool and (use.unit == rollcall_unit or (is_affected and not was_affected)) -%}
      {%- set _ = uses.append(use | combine({'restarts': false, 'awaits_restart': false} if is_overruled
      else {'restarts': use.was_running} if use.unit == rollcall_unit else {})) -%}
      {%- endfor -%}
      {{ uses + [rollcall_use] }}
    rollcall_last_unit: "{{ rollcall_unit }}"
    rollcall_restarting_unit: "{{ rollcall_unit if rollcall_restart | bool else false }}"
    # The handlers set these facts, and an earlier flush may have left them set.
    rollcall_affected: []
    rollcall_handled: []
    rollcall_has_restart_handler: false
    rollcall_notified: false
    rollcall_requested: false
    rollcall_restarted: {}
  no_log: true

- name: Request a check and a restart if a file of the unit has changed
  ansible.builtin.debug:
    msg: "the files of {{ rollcall_unit or rollcall_tool }} have changed"
  when: rollcall_changed_files[rollcall_uses[-1].covered | int:] | intersect(rollcall_uses[-1].files) | length > 0
  changed_when: true
  notify: Apply the changes of Rollcall

# A notification from a handler reaches an earlier listener only at the next flush, and the play may have none. A notification
# from a task looks like your own, and would restart the unchanged unit of a later use. It is safe if no other unit is running.
- name: List the running units of Rollcall
  ansible.builtin.command:
    argv: [systemctl, list-units, --plain, --no-legend, --full, "--type=service,timer", "--state=active,activating", --,
           "{{ rollcall_tool }}*", "clustercron*", "*-presence*", "etcd-*", "lbmanager*"]
  register: rollcall_running
  when: rollcall_uses[-1].has_new_command or rollcall_uses[-1].has_new_unit or rollcall_uses[-1].has_new_options
  check_mode: false
  changed_when: false
  # An image build may have no systemd.
  failed_when: false

- name: Notify the restart at once if the host has no other unit
  ansible.builtin.set_fact:
    rollcall_notified: true
  when:
    - rollcall_running.stdout_lines is defined
    - rollcall_running.stdout_lines | map('regex_replace', ' .*', '') | difference([rollcall_unit, rollcall_unit ~ '.service']) | length == 0
  changed_when: true
  notify: Restart the unit
