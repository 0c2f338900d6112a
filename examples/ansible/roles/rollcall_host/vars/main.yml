---
rollcall_host_names: "{{ rollcall_host_units | map(attribute='name') | list }}"
rollcall_host_settings: "{{ rollcall_host_units | selectattr('settings', 'defined') | items2dict(key_name='name', value_name='settings') }}"
# A start of etcd-leave would remove the member, and a start of a job's service would run the job, so neither matches.
rollcall_host_pattern: >-
  ((elb-presence|lbmanager-announce)@[\w:.@-]+|server-with-presence|lbmanager|etcd-(presence|in-group|watch))([.]service)?$|clustercron@[\w:.-]+[.]timer$

# These lists have a value after the comparison in install.yml.
rollcall_host_down: "{{ rollcall_host_states.results | selectattr('stdout', 'search', '(?m)^down') | map(attribute='item') | list }}"
rollcall_host_outdated: "{{ rollcall_host_states.results | selectattr('stdout', 'search', '(?m)^outdated') | map(attribute='item') | list }}"

# The tool and the settings file of the unit whose name is the item of a loop.
rollcall_host_tool: >-
  {{ item | regex_replace('(-announce)?[@.].*', '') | replace('server-with-presence', 'elb-presence')
  | regex_replace('etcd-(in-group|watch)', 'etcd-aws-cluster') }}
rollcall_host_file: "/etc/default/{{ item | regex_replace('[.](service|timer)$', '') | replace('@', '-', 1) }}"
