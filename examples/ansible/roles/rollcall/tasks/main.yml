---
# Deprecated: use the role rollcall_host. README.md has this role's faults and the steps to switch.
- name: Fetch the bundle, and check its checksum
  ansible.builtin.get_url:
    url: "{{ rollcall_bundles_url }}/{{ rollcall_tool }}-{{ rollcall_version }}-linux-{{ rollcall_arch }}.tar.gz"
    checksum: "sha256:{{ rollcall_bundles_url }}/{{ rollcall_tool }}-{{ rollcall_version }}-linux-{{ rollcall_arch }}.tar.gz.sha256"
    dest: "{{ rollcall_home }}.tar.gz"
    mode: "0644"
  register: rollcall_download

# Check mode does not download a new bundle, so it skips the tasks that read the bundle.
- name: Unpack the bundle
  ansible.builtin.unarchive:
    src: "{{ rollcall_home }}.tar.gz"
    dest: /opt
    remote_src: true
  when: not (ansible_check_mode and rollcall_download is changed)

- name: Look for the old command
  ansible.builtin.stat:
    path: "/usr/local/bin/{{ rollcall_tool }}"
  register: rollcall_old_command

- name: Remember what check.yml restores after a usage error
  when: rollcall_unit | length > 0
  block:
    - name: Look for the old options
      ansible.builtin.stat:
        path: "/etc/default/{{ rollcall_options_file }}"
      register: rollcall_options_found

    - name: Read the old options
      ansible.builtin.slurp:
        src: "/etc/default/{{ rollcall_options_file }}"
      register: rollcall_old_options
      failed_when: false
      no_log: true

    - name: Read the old unit
      ansible.builtin.slurp:
        src: "/etc/systemd/system/{{ rollcall_unit | regex_replace('@.*', '@') }}.service"
      register: rollcall_old_unit
      failed_when: false

- name: Put the command on the PATH
  ansible.builtin.file:
    src: "{{ rollcall_home }}/bin/{{ rollcall_tool }}"
    dest: "/usr/local/bin/{{ rollcall_tool }}"
    state: link
    force: "{{ ansible_check_mode }}"
  register: rollcall_new_command

# The loops do not use "item", because a playbook can include this role in a loop of its own.
# The tool works without these links, so the next three tasks never fail the play.
- name: Look for an existing manual page and bash completion
  ansible.builtin.stat:
    path: "/usr/local/share/{{ rollcall_path }}"
  loop:
    - "man/man1/{{ rollcall_tool }}.1"
    - "bash-completion/completions/{{ rollcall_tool }}"
  loop_control:
    loop_var: rollcall_path
  register: rollcall_shared
  ignore_errors: true

# The module "file" would also change the mode of an existing folder.
- name: Create the folders of the manual page and the completion
  ansible.builtin.command:
    cmd: "install -d /usr/local/share/{{ rollcall_path }}"
    creates: "/usr/local/share/{{ rollcall_path }}"
  loop: [man/man1, bash-completion/completions]
  loop_control:
    loop_var: rollcall_path
  ignore_errors: true

- name: Link the manual page and the completion, unless the host has its own
  ansible.builtin.file:
    src: "{{ rollcall_home }}/share/{{ rollcall_found.rollcall_path }}"
    dest: "/usr/local/share/{{ rollcall_found.rollcall_path }}"
    state: link
    follow: false
    force: "{{ ansible_check_mode }}"
  loop: "{{ rollcall_shared.results }}"
  loop_control:
    loop_var: rollcall_found
    label: "{{ rollcall_found.rollcall_path }}"
  when:
    - rollcall_found.stat is defined
    - not rollcall_found.stat.exists or rollcall_found.stat.lnk_target | default('') is match('/opt/' ~ rollcall_tool ~ '-[0-9][^/]*/share/')
  ignore_errors: true

- name: Write the options
  ansible.builtin.copy:
    content: "{{ rollcall_options }}"
    dest: "/etc/default/{{ rollcall_options_file }}"
    mode: "0600"
  register: rollcall_new_options
  when: rollcall_options | length > 0

- name: Copy the unit
  ansible.builtin.copy:
    src: "{{ rollcall_home }}/lib/systemd/system/{{ rollcall_unit | regex_replace('@.*', '@') }}.service"
    dest: /etc/systemd/system/
    remote_src: true
    mode: "0644"
  register: rollcall_new_unit
  when:
    - rollcall_unit | length > 0
    - not (ansible_check_mode and rollcall_download is changed)

- name: Copy the timer, unless the host has one
  ansible.builtin.copy:
    src: "{{ rollcall_home }}/lib/systemd/system/{{ rollcall_unit | regex_replace('@.*', '@') }}.timer"
    dest: /etc/systemd/system/
    remote_src: true
    mode: "0644"
    # An existing file can have the user's own schedule.
    force: false
  when:
    - rollcall_unit.endswith('.timer')
    - not (ansible_check_mode and rollcall_download is changed)

- name: Look for the needrestart exclusion, which bundles before 0.4.0 do not have
  ansible.builtin.stat:
    path: "{{ rollcall_home }}/etc/needrestart/conf.d/rollcall-{{ rollcall_tool }}-local.conf"
  register: rollcall_exclusion

- name: Keep needrestart from restarting the units
  when: rollcall_exclusion.stat.exists
  block:
    - name: Create the configuration folder of needrestart
      ansible.builtin.file:
        path: /etc/needrestart/conf.d
        state: directory
        mode: "0755"

    - name: Copy the exclusion
      ansible.builtin.copy:
        src: "{{ rollcall_exclusion.stat.path }}"
        dest: /etc/needrestart/conf.d/
        remote_src: true
        mode: "0644"

- name: Enable the unit
  ansible.builtin.systemd:
    name: "{{ rollcall_unit }}"
    enabled: true
    daemon_reload: true
  register: rollcall_before
  when: rollcall_unit | length > 0
  # Check mode does not copy the unit of a first installation.
  ignore_errors: "{{ ansible_check_mode }}"

- name: Record this use of the role
  ansible.builtin.import_tasks: record.yml

- name: Start the unit
  ansible.builtin.systemd:
    name: "{{ rollcall_unit }}"
    # If a package's etcd is running, systemd now treats it as etcd-in-group, and only a restart replaces it.
    state: "{{ 'restarted' if rollcall_before.status.ActiveState in ['inactive', 'failed'] else 'started' }}"
    # The first members of an etcd cluster wait for each other.
    no_block: true
  when: rollcall_before.status is defined

# The role only warns, because the play's later tasks and handlers can repair the unit. verify.yml fails the play.
- name: Find out whether the start fails
  when:
    - rollcall_unit | length > 0 and not ansible_check_mode
    - rollcall_before.status.ActiveState != 'active'
    # A play that enables the unit may be an image build, whose settings the user data completes.
    - not rollcall_before.changed
  vars:
    rollcall_history: "{{ 'started' if rollcall_before.status.ActiveState in ['inactive', 'failed'] else 'retrying' }}"
    rollcall_has_failed: >-
      {{ rollcall_start.rc != 0 if rollcall_history == 'started'
      else rollcall_before.status.NRestarts | default(0) | int > 0 or rollcall_before.status.Result != 'success' }}
  block:
    - name: Watch the start
      ansible.builtin.script:
        cmd: "watch-start.sh {{ rollcall_unit | quote }} {{ rollcall_history }}"
        # Ansible's remote folder can be mounted noexec.
        executable: /bin/sh
      when: rollcall_history == 'started'
      register: rollcall_start
      changed_when: false
      failed_when: false

    - name: Warn about a failed unit
      ansible.builtin.debug:
        msg: "warning: the last start of {{ rollcall_unit }} has failed; see journalctl -u {{ rollcall_unit }}"
      when: rollcall_has_failed | bool
      changed_when: true

    - name: Remember the failed unit for verify.yml
      ansible.builtin.set_fact:
        rollcall_suspects: "{{ rollcall_suspects | default({}) | combine({rollcall_unit: rollcall_history}) }}"
      when: rollcall_has_failed | bool
