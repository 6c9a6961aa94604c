"""Tests that ipam builds on small machines, and runs on systems other than Debian 12."""
import pathlib
import re
import shutil

from harness import ROOT, check, check_equal, test
from harness.programs import need, need_root
from harness.servers import TlsServer, make_certificates

GIB = 2**30


@test()
def binary_needs_only_glibc_2_34(env):
    headers = env.run([need('objdump'), '--private-headers', env.binary]).stdout
    libraries = {name for name in re.findall(r'NEEDED +(\S+)', headers) if 'ld-linux' not in name}
    check_equal(libraries - {'libm.so.6'}, {'libc.so.6'}, 'shared libraries')
    versions = re.findall(r' GLIBC_(\S+)', headers)
    check(versions, f'the binary names no symbol version:\n{headers}')
    too_new = [one for one in versions if not one.startswith('2.') or int(one.split('.')[1]) > 34]
    check_equal(too_new, [], 'versions after 2.34, whose symbols `objdump -T` shows')


@test()
def trusted_certificates_of_other_systems_are_found(env):
    need_root()
    server = TlsServer(env, make_certificates(env, 'certs'))
    foreign = make_certificates(env, 'foreign')

    def list_with_bundle(path, expect, variable=''):
        script = ('mount -t tmpfs none /usr/lib/ssl && mount -t tmpfs none /etc && '
                  f'install -D {server.ca} {path} && exec env -u SSL_CERT_FILE -u SSL_CERT_DIR '
                  f'{variable} ./ipam network list --server {server.url}')
        env.run(['unshare', '--mount', 'sh', '-c', script], expect=expect)

    for path in ('/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt',
                 '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem', '/etc/ssl/ca-bundle.pem'):
        list_with_bundle(path, 0)
    list_with_bundle('/etc/unknown.pem', 3)
    list_with_bundle('/etc/ssl/ca-bundle.pem', 3, f'SSL_CERT_FILE={foreign}/ca.pem')


@test()
def compilers_fit_into_the_available_memory(env):
    root = pathlib.Path(env.path('machine'))

    def jobs(available_gib, groups='', files=None, override='', expect=0, mib=''):
        shutil.rmtree(root, ignore_errors=True)
        contents = {'proc/meminfo': f'MemAvailable: {available_gib * 2**20} kB',
                    'proc/self/cgroup': groups,
                    **{f'sys/fs/cgroup/{name}': text for name, text in (files or {}).items()}}
        for name, text in contents.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(f'{text}\n')
        # nproc reports OMP_NUM_THREADS as the number of processors.
        return env.run(['env', 'OMP_NUM_THREADS=16', f'IPAM_JOBS={override}', f'IPAM_JOB_MIB={mib}',
                        f'{ROOT}/scripts/jobs.sh', str(root)], expect=expect).stdout.strip()

    check_equal([jobs(64), jobs(7), jobs(1)], ['16', '4', '1'], 'jobs without a control group')
    check_equal(jobs(64, '0::/', {'memory.max': 4 * GIB}), '2', 'jobs in a container')
    nested = {'a/b/memory.max': 'max', 'a/memory.max': 8 * GIB,
              'a/memory.stat': f'anon {3 * GIB}\nfile {4 * GIB}'}
    check_equal(jobs(64, '0::/a/b', nested), '3', 'jobs below a limited group')
    check_equal(jobs(64, '5:cpu:/\n4:memory:/docker/1', {'memory/memory.limit_in_bytes': 3 * GIB}),
                '2', 'jobs with control groups of version 1')
    check_equal(jobs(7, mib=2560), '2', 'jobs of the optimized build')
    check_equal(jobs(1, override='6'), '6', 'jobs with an override')
    jobs(64, override='0', expect=2)
