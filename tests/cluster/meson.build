# `strata cluster` and its service, with real etcd. The tests mostly wait.
if is_variable('strata_serve') and has_peers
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
endif
