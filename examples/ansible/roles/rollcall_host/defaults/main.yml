---
# README.md describes these variables. You must also set rollcall_host_version, which has no default.
rollcall_host_units: []
rollcall_host_tools: []
rollcall_host_url: "https://github.com/OWNER/REPO/releases/download/v{{ rollcall_host_version }}"
rollcall_host_installer: "{{ rollcall_host_url }}/install-{{ rollcall_host_version }}.sh"
rollcall_host_checksum: "sha256:{{ rollcall_host_url }}/SHA256SUMS"
rollcall_host_start: true
rollcall_host_restart: true
rollcall_host_timeout: 1800
