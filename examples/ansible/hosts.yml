---
# Keeps each host in the target group web while nginx runs. roles/rollcall_host/README.md describes the role.
#   ansible-playbook -i inventory examples/ansible/hosts.yml
# Replace OWNER/REPO with Rollcall's repository on GitHub.
- name: Set up Rollcall, one host at a time
  hosts: all
  serial: 1
  become: true
  gather_facts: false
  roles:
    # Put your own roles first, such as the one that installs nginx.
    - role: rollcall_host
      rollcall_host_version: 0.22.0
      rollcall_host_url: https://github.com/OWNER/REPO/releases/download/v{{ rollcall_host_version }}
      rollcall_host_units:
        - name: elb-presence@nginx
          settings: |
            TARGET_GROUP=web
