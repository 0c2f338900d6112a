---
# The deployment with which roll.java compares rollcall roll. The name of each host is its instance ID.
- name: Deploy in batches
  hosts: all
  serial: [1, "25%"]
  any_errors_fatal: true
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: python3
  module_defaults:
    community.aws.elb_target:
      endpoint_url: "{{ lookup('env', 'AWS_ENDPOINT_URL') }}"
      target_group_name: "{{ group }}"
      target_id: "{{ inventory_hostname }}"
      target_status_timeout: 600
  tasks:
    # The module does not register a draining target, so the play must wait for the whole delay.
    - name: Deregister the instance
      community.aws.elb_target:
        state: absent
        target_status: unused

    - name: Deploy
      ansible.builtin.command: "{{ deploy }} {{ inventory_hostname }}"
      changed_when: true

    - name: Register the instance
      community.aws.elb_target:
        state: present
        target_status: healthy
