# Each folder is a library of its own, because the commands share only `follow`.
subdir('follow')
subdir('dns')
subdir('dhcp')
subdir('notify')
syncer = declare_dependency(dependencies: [syncer_dns, syncer_dhcp, syncer_notify])
