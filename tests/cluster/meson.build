# `strata cluster` and its service, with real etcd. The tests mostly wait.
if get_variable('has_peers', false)
  cluster_env = {'PYTHONPATH': meson.project_source_root() / 'tests/soak', 'PYTHONDONTWRITEBYTECODE': '1'}
  foreach name : ['commands', 'members']
    test('cluster-' + name, files(f'test_@name@.py'), args: strata, env: cluster_env, depends: strata_serve,
      timeout: 900, priority: 80)
  endforeach
  if get_option('b_sanitize') == 'none'
    test('defects-cluster', files('../defects_cluster.sh'), env: defects_env, depends: [strata, strata_serve],
      suite: 'defects', timeout: 900)
  endif
  test('compat-v4-cluster', bats, args: files('../compat/v4-cluster.bats'), env: cli_env,
    depends: [strata, strata_serve], suite: 'compat', timeout: 300)
else
  test('cluster', find_program('sh'), args: ['-c', 'echo "this build lacks GnuTLS, libcurl or strata-serve"; exit 77'])
endif

corpus = run_command('sh', '-c', 'ls -d ../../fuzz/corpus/cluster_addresses/*', check: true).stdout()
test('replay-cluster_addresses', executable('replay_cluster_addresses', '../../fuzz/replay.c',
    '../../fuzz/fuzz_cluster_addresses.c', '../../src/cli/cluster/cluster_addresses.c',
    include_directories: inc, dependencies: jansson, link_with: libstrata), args: files(corpus.strip().split()))
