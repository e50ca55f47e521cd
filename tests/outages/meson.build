# A cluster on test machines, and what befalls it: docs/checkers.md.
if not get_variable('has_peers', false)
  subdir_done() # a cluster needs strata-serve with TLS
endif

foreach name, args : {'cluster_soak': ['--seconds', '0'], 'suspended_laptop': [], 'long_cut': [],
    'old_version': [old_dir]}
  test(name.replace('_', '-'), python, args: ['-B', files(name + '.py'), strata, args], depends: programs,
    timeout: 900, priority: 70)
endforeach
test('cluster-histories', python, depends: programs, timeout: 600,
  args: ['-B', files('../histories/record.py'), strata, '--cluster', '--kinds', 'lock', 'claim', 'operation'])
test('defects-outages', files('../defects_outages.sh'), env: defects_env,
  depends: [programs, program_archive, memory_core], suite: 'defects', timeout: 900, priority: 100)
