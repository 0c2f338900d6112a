---
# Deprecated: use hosts.yml and the role rollcall_host. roles/rollcall/README.md has this role's faults and the steps to switch.
#
# If a play uses the role for two tools, set the same rollcall_ variables in each use. On Ansible 2.14, a variable that one use
# omits gets the other use's value. Set rollcall_options_file to the file that the unit reads:
#   elb-presence@SERVICE        elb-presence-SERVICE
#   server-with-presence        server-with-presence
#   lbmanager                   lbmanager
#   lbmanager-announce@SERVICE  lbmanager-announce-SERVICE
#   etcd-presence               etcd-presence
#   etcd-in-group, etcd-watch   etcd-in-group, but if etcd has data, first read the warning in roles/rollcall/README.md
#   clustercron@JOB.timer       clustercron-JOB
#
# elb-presence on the hosts of a group, from a published bundle:
#   ansible-playbook -i inventory examples/ansible/site.yml -e rollcall_url=https://rollcall.example.com -e rollcall_version=VERSION
# It reaches only running hosts. For new instances, see docs/install.md#changing-a-setting
# This play does not restart nginx. Use restart.yml for that, and deploy.yml for a new release of your service.
# With 0.11.0 or later, add OPTIONS=--take-turns to the options. See docs/elb-presence.md#taking-turns.
- name: The instances are in the load balancer web while nginx runs
  hosts: all
  serial: 1
  become: true
  # Only the processor's kind is needed.
  gather_subset: "!all"
  roles:
    - role: rollcall
      vars:
        rollcall_tool: elb-presence
        rollcall_unit: elb-presence@nginx
        rollcall_options_file: elb-presence-nginx
        rollcall_options: |
          ELB_NAME=web
  # These tasks come last, so that your own tasks and handlers can repair a failed unit first.
  post_tasks:
    - name: Run the remaining handlers
      ansible.builtin.meta: flush_handlers

    - name: Stop at a host whose unit has failed
      ansible.builtin.include_role:
        name: rollcall
        tasks_from: verify
        handlers_from: verify
