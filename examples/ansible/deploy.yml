---
# Takes one host at a time out of its load balancers, runs your tasks on it, and puts it back:
#   ansible-playbook -i inventory examples/ansible/deploy.yml -e deploy_tasks="$PWD/release.yml" -e deploy_target_group=NAME
# The file deploy_tasks is a list of tasks that install the release and restart its services.
# The control node needs the AWS CLI. For a classic load balancer, replace deploy_target_group with deploy_count_healthy,
# a command that prints the number of instances in service.
#
# If a task fails, the play stops, and that host stays out of service, also after a reboot. Repair the host, and run
# 'systemctl enable --now elb-presence@nginx' on it.
- name: Deploy without an outage
  hosts: all
  serial: 1
  any_errors_fatal: true
  become: true
  gather_facts: true
  tasks:
    # A stop does not wait for its turn, so it would also take out the last healthy host.
    - name: Require another healthy target
      vars:
        ansible_become: false
        count_targets: >-
          aws elbv2 describe-target-health --query "length(TargetHealthDescriptions[?TargetHealth.State=='healthy'])"
          --target-group-arn "$(aws elbv2 describe-target-groups --names {{ deploy_target_group | quote }}
          --query 'TargetGroups[0].TargetGroupArn' --output text)"
      ansible.builtin.shell: "{{ deploy_count_healthy if deploy_count_healthy is defined else count_targets }}"
      delegate_to: localhost
      register: healthy
      changed_when: false
      check_mode: false
      failed_when: healthy.rc != 0 or healthy.stdout | int < 2

    # If the unit were only stopped, a restart of nginx in your tasks would register the instance too early.
    - name: Drain the instance, and keep it out
      ansible.builtin.command: systemctl disable --now elb-presence@nginx
      changed_when: true

    - name: Run your tasks
      ansible.builtin.import_tasks: "{{ deploy_tasks }}"

    - name: Run the handlers of your roles while the instance is still out
      ansible.builtin.meta: flush_handlers

    - name: Register the instance, and wait until it is in service
      ansible.builtin.command: timeout 600 systemctl enable --now elb-presence@nginx
      changed_when: true
