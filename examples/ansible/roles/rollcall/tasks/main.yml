---
- name: Fetch the bundle, and check its checksum
  ansible.builtin.get_url:
    url: "{{ rollcall_bundles_url }}/{{ rollcall_tool }}-{{ rollcall_version }}-linux-{{ rollcall_arch }}.tar.gz"
    checksum: "sha256:{{ rollcall_bundles_url }}/{{ rollcall_tool }}-{{ rollcall_version }}-linux-{{ rollcall_arch }}.tar.gz.sha256"
    dest: "{{ rollcall_home }}.tar.gz"
    mode: "0644"

- name: Unpack the bundle
  ansible.builtin.unarchive:
    src: "{{ rollcall_home }}.tar.gz"
    dest: /opt
    remote_src: true

- name: Put the command on the PATH
  ansible.builtin.file:
    src: "{{ rollcall_home }}/bin/{{ rollcall_tool }}"
    dest: "/usr/local/bin/{{ rollcall_tool }}"
    state: link
  notify: Restart the unit

- name: Write the options
  ansible.builtin.copy:
    content: "{{ rollcall_options }}"
    dest: "/etc/default/{{ rollcall_options_file }}"
    mode: "0600"
  when: rollcall_options | length > 0
  notify: Restart the unit

- name: Copy the unit
  ansible.builtin.copy:
    src: "{{ rollcall_home }}/lib/systemd/system/{{ rollcall_unit | regex_replace('@.*', '@') }}.service"
    dest: /etc/systemd/system/
    remote_src: true
    mode: "0644"
  when: rollcall_unit | length > 0
  notify: Restart the unit

- name: Copy the timer, unless the host has one
  ansible.builtin.copy:
    src: "{{ rollcall_home }}/lib/systemd/system/{{ rollcall_unit | regex_replace('@.*', '@') }}.timer"
    dest: /etc/systemd/system/
    remote_src: true
    mode: "0644"
    # An existing file can have the user's own schedule.
    force: false
  when: rollcall_unit.endswith('.timer')
  notify: Restart the unit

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

- name: Start the unit
  ansible.builtin.systemd:
    name: "{{ rollcall_unit }}"
    # If a package's etcd is running, systemd now treats it as etcd-in-group, and only a restart replaces it.
    state: "{{ 'restarted' if rollcall_before.status.ActiveState in ['inactive', 'failed'] else 'started' }}"
    # The first members of an etcd cluster wait for each other.
    no_block: true
  when: rollcall_unit | length > 0
