---
# The installer rewrites unchanged files, which would cause restarts. It therefore runs only for these tools.
- name: Find the tools that have another version, or lack a unit or a script
  ansible.builtin.shell: >-
    [ /usr/local/bin/{{ rollcall_host_tool }} -ef /opt/{{ rollcall_host_tool }}-{{ rollcall_host_version }}/bin/{{ rollcall_host_tool }} ]
    {% if item in rollcall_host_names %}&& [ -e /etc/systemd/system/{{ item | regex_replace('(@).*|[.]service$', '\1') }}.service ]{% endif %}
    && (for script in /opt/{{ rollcall_host_tool }}-{{ rollcall_host_version }}/libexec/*; do [ ! -f "$script" ]
    || [ -x "/usr/local/libexec/rollcall/{{ rollcall_host_tool }}/${script##*/}" ] || exit; done)
    || echo {{ rollcall_host_tool }}
  loop: "{{ rollcall_host_names + rollcall_host_tools }}"
  register: rollcall_host_missing
  check_mode: false
  changed_when: rollcall_host_missing.stdout | length > 0

- name: Create a folder that only root can read
  ansible.builtin.tempfile:
    state: directory
  register: rollcall_host_folder
  changed_when: false

- name: Save the commands, units and settings
  ansible.builtin.script:
    cmd: snapshot.sh save {{ rollcall_host_folder.path | quote }}
    # Ansible's remote folder can be mounted noexec.
    executable: /bin/sh
  when: not ansible_check_mode
  changed_when: false

- name: Change the files, or restore them after an error
  vars:
    rollcall_host_new_tools: "{{ rollcall_host_missing.results | map(attribute='stdout') | select | unique | list }}"
  block:
    - name: Download and verify the installer
      ansible.builtin.get_url:
        url: "{{ rollcall_host_installer }}"
        checksum: "{{ rollcall_host_checksum }}"
        dest: "{{ rollcall_host_folder.path }}/install.sh"
        mode: "0600"
        timeout: 60
      when: rollcall_host_new_tools | length > 0 and not ansible_check_mode

    - name: Run the installer
      ansible.builtin.command:
        argv: "{{ ['sh', rollcall_host_folder.path ~ '/install.sh', '--url', rollcall_host_url] + rollcall_host_new_tools }}"
      when: rollcall_host_new_tools | length > 0 and not ansible_check_mode
      changed_when: true

    - name: Require that the installer has installed rollcall_host_version
      ansible.builtin.command: test /usr/local/bin/{{ item }} -ef /opt/{{ item }}-{{ rollcall_host_version }}/bin/{{ item }}
      loop: "{{ rollcall_host_new_tools }}"
      changed_when: false

    # The settings can have a password. Ansible logs each item, so the loop is over the names.
    - name: Write the settings
      ansible.builtin.copy:
        content: "{{ rollcall_host_settings[item] }}"
        dest: "{{ rollcall_host_file }}"
        mode: "0600"
      diff: false
      loop: "{{ rollcall_host_settings | list }}"

    # The role enables the units later, because an enabled etcd-in-group makes a package's running etcd look like that unit.
    - name: Compare each unit's process with its files
      ansible.builtin.script:
        cmd: unit-state.sh {{ item }} /usr/local/bin/{{ rollcall_host_tool }}
        executable: /bin/sh
      loop: "{{ rollcall_host_names if rollcall_host_start | bool else [] }}"
      register: rollcall_host_states
      check_mode: false
      changed_when: "'current' not in rollcall_host_states.stdout"

    # A unit with a usage error stays down after a restart. After 77 or 78, a serving unit would stay out of service.
    # Any other result may be temporary, and a check without a report has not run. A repair does not wait for a slow check.
    - name: Check the units
      ansible.builtin.command: timeout 30 /usr/local/bin/{{ rollcall_host_tool }} --check-unit {{ item }}
      loop: "{{ rollcall_host_names if rollcall_host_start | bool and not ansible_check_mode else [] }}"
      register: rollcall_host_check
      changed_when: false
      failed_when: >-
        rollcall_host_check.rc == 64
        or (rollcall_host_check.rc in [77, 78] and rollcall_host_check.stdout | length > 0 and item in rollcall_host_outdated)
  rescue:
    - name: Restore the saved files
      ansible.builtin.script:
        cmd: snapshot.sh restore {{ rollcall_host_folder.path | quote }}
        executable: /bin/sh
      when: not ansible_check_mode

    - name: Stop before any restart
      ansible.builtin.fail:
        msg: >-
          The role has undone this run's changes to the commands, units and settings, and has restarted no unit.
          The failed task above has the cause. If a wrong setting was on the host before this run, it is still there.
  always:
    - name: Delete the folder
      ansible.builtin.file:
        path: "{{ rollcall_host_folder.path }}"
        state: absent
      when: not ansible_check_mode
      changed_when: false
