# Each folder is a library of its own, because the two commands share only the follower.
subdir('follow')
subdir('dns')
subdir('dhcp')
syncer = declare_dependency(dependencies: [syncer_dns, syncer_dhcp])
