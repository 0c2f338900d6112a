---
# Deprecated: use the role rollcall_host. README.md has this role's faults and the steps to switch.
# The address of the publication. You must also set rollcall_version, which has no default.
rollcall_url: https://rollcall.example.com
# To install from a release, set this to https://github.com/OWNER/REPO/releases/download/vVERSION instead.
rollcall_bundles_url: "{{ rollcall_url }}/bundles"
# elb-presence, lbmanager, etcd-presence, etcd-aws-cluster or clustercron.
rollcall_tool: ""
rollcall_arch: "{{ {'x86_64': 'amd64', 'aarch64': 'arm64'}[ansible_facts['architecture']] }}"
# Each version has its own folder, so an upgrade does not affect running processes.
rollcall_home: "/opt/{{ rollcall_tool }}-{{ rollcall_version }}"
# The unit to enable and start. For clustercron, name clustercron@JOB.timer, or leave it empty if cron starts the job.
rollcall_unit: ""
# The file in /etc/default that the unit reads, and its content.
rollcall_options_file: "{{ rollcall_tool }}"
rollcall_options: ""
# If true, an upgrade restarts the unit, and elb-presence takes the instance out of its load balancers meanwhile. Each host
# waits until the previous one is in service again. With serial: 1 in the playbook, a host that does not recover ends the play.
rollcall_restart: true
