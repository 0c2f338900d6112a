---
# Restarts nginx on one host at a time, and stops at a host that does not return to its load balancers:
#   ansible-playbook -i inventory examples/ansible/restart.yml
# For a new release or a backend's upgrade, follow docs/guides/deploy.md instead, which takes each host out before its files change.
# This play also starts the unit on a host on which somebody has stopped it.
# A cordoned host, such as one that a roll has left out, is restarted and stays out.
# To require another healthy target before each restart, add -e restart_target_group=NAME.
# That needs the AWS CLI on the control node. For a classic load balancer, set restart_count_healthy to a command that prints
# the number of instances in service.
- name: Restart nothing while a host is still out after an earlier failure
  hosts: all
  any_errors_fatal: true
  become: true
  gather_facts: false
  tasks:
    - name: Start nginx if it is stopped, and wait until the instance is in service
      ansible.builtin.command: timeout 600 systemctl start elb-presence@nginx
      changed_when: false

- name: Restart nginx without an outage
  hosts: all
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - name: Require another healthy target
      when: restart_target_group is defined or restart_count_healthy is defined
      vars:
        ansible_become: false
        count_targets: >-
          aws elbv2 describe-target-health --query "length(TargetHealthDescriptions[?TargetHealth.State=='healthy'])"
          --target-group-arn "$(aws elbv2 describe-target-groups --names {{ restart_target_group | default('') | quote }}
          --query 'TargetGroups[0].TargetGroupArn' --output text)"
      ansible.builtin.shell: "{{ restart_count_healthy | default(count_targets) }}"
      delegate_to: localhost
      register: healthy
      changed_when: false
      failed_when: healthy.rc != 0 or healthy.stdout | int < 2

    - name: Drain the instance, and restart nginx
      ansible.builtin.systemd:
        name: nginx
        state: restarted

    # The systemd module would not wait, because it treats a unit that is still starting as started.
    - name: Wait until the instance is in service again
      ansible.builtin.command: timeout 600 systemctl start elb-presence@nginx
      changed_when: false
