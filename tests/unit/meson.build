# What takes longest is to compile: the own code of a test is one source, and hardly optimized.
# g++ is done sooner with -Og than with none.
unit_options = ['optimization=' + (cpp.get_id() == 'gcc' ? 'g' : '0'), 'unity_size=100']
subdir('base')
subdir('net')
subdir('raft_core')
subdir('raft_storage')
subdir('raft_transport')
subdir('raft_node')
subdir('ipam')
subdir('transfer')
subdir('state')
subdir('http')
subdir('api')
subdir('metrics')
subdir('cli')
subdir('server')
subdir('bench')
