# A cluster on test machines, and what befalls it: docs/internals/checkers.md.
# The machines cannot shift the clocks of a static program.
if linking == 'static'
  subdir_done()
endif

# The ledger on a Git remote: docs/internals/ledger-checks.md. Gitea and SSH take minutes, so only `make check-all` uses them.
foreach name, args : {'git-soak': [], 'git-soak-gitea': ['--gitea'], 'soak-over-ssh': ['--ssh']}
  test(name, python, args: ['-B', files('git_soak.py'), strata, '--seconds', '0', '--seed', '1', args],
    suite: args.length() > 0 ? 'simulations' : '', timeout: 900, priority: 70)
endforeach

test('jobs-soak', python, args: ['-B', files('jobs_soak.py'), strata_mortal, '--seed', '1'], timeout: 600)

test('ci-guide', python, args: ['-B', files('ci_guide.py'), strata, 'github'], timeout: 900, priority: 70)
test('ci-guide-gitlab', python, args: ['-B', files('ci_guide.py'), strata, 'gitlab'], timeout: 900)
test('ci-guide-build', python, args: ['-B', files('ci_guide.py'), strata, 'github', 'gitlab', '--build'], timeout: 3600)

if not has_cluster
  subdir_done()
endif

foreach name, args : {'cluster_soak': ['--seconds', '0', '--seed', '1'], 'suspended_laptop': [], 'long_cut': []}
  test(name.replace('_', '-'), python, args: ['-B', files(name + '.py'), strata, args], depends: programs,
    timeout: 900, priority: 70)
endforeach
test('cluster-histories', python, depends: programs, timeout: 600,
  args: ['-B', files('../histories/record.py'), strata, '--seed', '1', '--cluster',
    '--kinds', 'lock', 'claim', 'operation'])
test('recoveries', files('recoveries.py'), args: strata, env: cluster_env, depends: programs, timeout: 900,
  priority: 80)
