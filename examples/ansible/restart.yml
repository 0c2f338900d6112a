---
# Restarts nginx on one host at a time, and stops at a host that does not return to its load balancers:
#   ansible-playbook -i inventory examples/ansible/restart.yml
# For a change of configuration, prefer a reload, which leaves the instance registered.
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
    - name: Drain the instance, and restart nginx
      ansible.builtin.systemd:
        name: nginx
        state: restarted

    # The systemd module would not wait, because it treats a unit that is still starting as started.
    - name: Wait until the instance is in service again
      ansible.builtin.command: timeout 600 systemctl start elb-presence@nginx
      changed_when: false
