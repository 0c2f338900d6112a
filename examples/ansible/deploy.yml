---
# Takes one host at a time out of its load balancers, runs your tasks on it, and puts it back:
#   ansible-playbook -i inventory examples/ansible/deploy.yml -e deploy_tasks="$PWD/release.yml"
# The file deploy_tasks is a list of tasks that install the release and restart its services.
# The control node needs the command rollcall, with the hosts' region and the policies of docs/rollcall.md.
#
# If a task fails, the play stops, and that host stays out of service, also after a reboot. Correct the cause, and run the
# playbook again from any computer. It starts with that host. Do not run it twice at the same time.
# A host with any other cordon is skipped and stays out. If such a host is unreachable, exclude it with --limit.
- name: Put the hosts in order
  hosts: all
  any_errors_fatal: true
  become: true
  gather_facts: false
  tasks:
    - name: Read the instance ID
      ansible.builtin.slurp:
        src: /var/lib/cloud/data/instance-id
      register: deploy_id_file

    # The reason identifies the cordons of this playbook.
    - name: Remember the instance ID and the reason
      ansible.builtin.set_fact:
        deploy_instance: "{{ deploy_id_file.content | b64decode | trim }}"
        deploy_reason: a deployment with deploy.yml

    # The exit code also reports problems that do not concern the cordons.
    - &read_cordons
      name: Read the cordons
      vars:
        ansible_become: false
      ansible.builtin.command: rollcall status --json
      delegate_to: localhost
      run_once: true
      register: deploy_status
      changed_when: false
      check_mode: false
      failed_when: >-
        deploy_status.stdout | default('') == ''
        or ((deploy_status.stdout | from_json).subjects | selectattr('subject', 'eq', 'cordons') | first).state not in ['ok', 'problem']

    - name: Start with the hosts that a failed deployment has left out
      vars:
        left_out: "{{ (deploy_status.stdout | from_json).cordons | selectattr('reason', 'eq', deploy_reason) | map(attribute='host') | list }}"
        first_hosts: >-
          {{ ansible_play_hosts | map('extract', hostvars) | selectattr('deploy_instance', 'in', left_out)
          | map(attribute='inventory_hostname') | list }}
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: deploy_order
      loop: "{{ first_hosts + ansible_play_hosts | reject('in', first_hosts) | list }}"
      changed_when: false

- name: Deploy without an outage
  hosts: deploy_order
  serial: 1
  any_errors_fatal: true
  become: true
  gather_facts: true
  vars:
    # put-back ends every cordon of a host, so it must not run while this list has an entry.
    deploy_other_cordons: >-
      {{ (deploy_status.stdout | from_json).cordons | selectattr('host', 'eq', deploy_instance)
      | rejectattr('reason', 'eq', deploy_reason) | rejectattr('state', 'eq', 'returning') | list }}
  tasks:
    - *read_cordons

    - &report_cordons
      name: Report the cordons that keep this host out
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} stays out, because it is cordoned by {{ item.owner }}: {{ item.reason }}"
      loop: "{{ deploy_other_cordons }}"
      loop_control:
        label: "{{ item.owner }}"

    - name: Skip a cordoned host
      ansible.builtin.meta: end_host
      when: deploy_other_cordons | length > 0

    # This command refuses the last healthy member of a load balancer.
    - name: Drain the instance, and keep it out
      vars:
        ansible_become: false
      ansible.builtin.command: rollcall take-out {{ deploy_instance | quote }} --reason {{ deploy_reason | quote }}
      delegate_to: localhost
      changed_when: true

    - name: Run your tasks
      ansible.builtin.import_tasks: "{{ deploy_tasks }}"

    - name: Run the handlers of your roles while the instance is still out
      ansible.builtin.meta: flush_handlers

    - *read_cordons
    - *report_cordons

    - name: Register the instance, and wait until it is in service
      when: deploy_other_cordons | length == 0
      vars:
        ansible_become: false
      ansible.builtin.command: rollcall put-back {{ deploy_instance | quote }}
      delegate_to: localhost
      changed_when: true
