# What earlier releases offered and stored: README.md.
compat_tests += {'compat-habits': files('habits.bats')}
compat_tests += {'compat-v2': files('v2.bats')}
compat_tests += {'compat-v3-evidence': files('v3-evidence.bats')}
compat_tests += {'compat-v3-formats': files('v3-formats.bats')}
compat_tests += {'compat-v3-markdown': files('v3-markdown.bats')}
compat_tests += {'compat-v3-names': files('v3-names.bats')}
compat_tests += {'compat-v3-operator': files('v3-operator.bats')}
compat_tests += {'compat-v3-plans': files('v3-plans.bats')}
compat_tests += {'compat-v3-release': files('v3-release.bats')}
compat_tests += {'compat-v3-sessions': files('v3-sessions.bats')}
compat_tests += {'compat-v3-state': files('v3-state.bats')}
compat_tests += {'compat-v4-archive': files('v4-archive.bats')}
compat_tests += {'compat-v4-audit': files('v4-audit.bats')}
compat_tests += {'compat-v4-backup': files('v4-backup.bats')}
compat_tests += {'compat-v4-budgets': files('v4-budgets.bats')}
compat_tests += {'compat-v5-once-tools': files('v5-once-tools.bats')}
compat_tests += {'compat-v5-openclaw': files('v5-openclaw.bats')}
compat_tests += {'compat-v4-growth': files('v4-growth.bats')}
compat_tests += {'compat-v4-machines': files('v4-machines.bats')}
compat_tests += {'compat-v4-redact': files('v4-redact.bats')}
compat_tests += {'compat-v6-audit': files('v6-audit.bats')}
compat_tests += {'compat-v6-schedules': files('v6-schedules.bats')}
compat_tests += {'compat-v5-adopt': files('v5-adopt.bats')}
compat_tests += {'compat-v7-monitoring': files('v7-monitoring.bats')}
compat_tests += {'compat-v7-git-ledger': files('v7-git-ledger.bats')}
compat_tests += {'compat-v7-queue': files('v7-queue.bats')}
compat_tests += {'compat-v8-ephemeral': files('v8-ephemeral.bats')}
compat_tests += {'compat-v9-drop-versions': files('v9-drop-versions.bats')}
compat_tests += {'compat-v9-erase': files('v9-erase.bats')}
compat_tests += {'compat-v9-guards-and-rests': files('v9-guards-and-rests.bats')}
compat_tests += {'compat-v9-fresh-check': files('v9-fresh-check.bats')}
compat_tests += {'compat-v9-holds': files('v9-holds.bats')}
compat_tests += {'compat-v9-dead-jobs': files('v9-dead-jobs.bats')}
compat_tests += {'compat-v9-job-batches': files('v9-job-batches.bats')}
compat_tests += {'compat-v9-live-files': files('v9-live-files.bats')}
compat_tests += {'compat-v9-notify': files('v9-notify.bats')}
compat_tests += {'compat-v9-private-output': files('v9-private-output.bats')}
compat_tests += {'compat-v8-whole': files('v8-whole.bats')}
compat_tests += {'compat-v9-spare-rules': files('v9-spare-rules.bats')}
compat_tests += {'compat-v9-staying-local': files('v9-staying-local.bats')}
compat_tests += {'compat-v8-whole-file': files('v8-whole-file.bats')}
compat_tests += {'compat-v7-own-work': files('v7-own-work.bats')}
compat_tests += {'compat-v7-programs': files('v7-programs.bats')}
compat_tests += {'compat-v5-clients': files('v5-clients.bats')}
compat_tests += {'compat-v5-epochs': files('v5-epochs.bats')}
tests_in_memory += ['compat-v5-epochs']
compat_tests += {'compat-v5-import': files('v5-import.bats')}
compat_tests += {'compat-v5-landing-rules': files('v5-landing-rules.bats')}
compat_tests += {'compat-v5-pauses': files('v5-pauses.bats')}
compat_tests += {'compat-v5-keys': files('v5-keys.bats')}
compat_tests += {'compat-v5-pending': files('v5-pending.bats')}
compat_tests += {'compat-v5-recurring': files('v5-recurring.bats')}
compat_tests += {'compat-v5-reviews': files('v5-reviews.bats')}
compat_tests += {'compat-v5-run': files('v5-run.bats')}
compat_tests += {'compat-v5-safety': files('v5-safety.bats')}
compat_tests += {'compat-v5-land': files('v5-land.bats')}
compat_tests += {'compat-v5-search': files('v5-search.bats')}
compat_tests += {'compat-v5-task-lists': files('v5-task-lists.bats')}
compat_tests += {'compat-v5-text': files('v5-text.bats')}
compat_tests += {'compat-v6-guarded': files('v6-guarded.bats')}
compat_tests += {'compat-v6-bypass': files('v6-bypass.bats')}
compat_tests += {'compat-v7-change': files('v7-change.bats')}
compat_tests += {'compat-v6-undo': files('v6-undo.bats')}
compat_tests += {'compat-v6-night': files('v6-night.bats')}
compat_tests += {'compat-v6-plan': files('v6-plan.bats')}
compat_tests += {'compat-v6-import': files('v6-import.bats')}
compat_tests += {'compat-v6-attempts': files('v6-attempts.bats')}
compat_tests += {'compat-v6-try': files('v6-try.bats')}
compat_tests += {'compat-v6-check-rules': files('v6-check-rules.bats')}
compat_tests += {'compat-v6-restraints': files('v6-restraints.bats')}
compat_tests += {'compat-v6-request-rules': files('v6-request-rules.bats')}
compat_tests += {'compat-v6-requests': files('v6-requests.bats')}
compat_tests += {'compat-v7-forge': files('v7-forge.bats')}
compat_tests += {'compat-v7-plans': files('v7-plans.bats')}
compat_tests += {'compat-v6-setup': files('v6-setup.bats')}
compat_tests += {'compat-v7-rules-file': files('v7-rules-file.bats')}
compat_tests += {'compat-v7-report': files('v7-report.bats')}
compat_tests += {'compat-v7-run-limits': files('v7-run-limits.bats')}
compat_tests += {'compat-v7-setup': files('v7-setup.bats')}
compat_tests += {'compat-v7-reuse-trees': files('v7-reuse-trees.bats')}
compat_tests += {'compat-v6-handing-in': files('v6-handing-in.bats')}
compat_tests += {'compat-v7-directories': files('v7-directories.bats')}
compat_tests += {'compat-v8-file-history': files('v8-file-history.bats')}
compat_tests += {'compat-v8-hosts': files('v8-hosts.bats')}
compat_tests += {'compat-v8-ledger-home': files('v8-ledger-home.bats')}
compat_tests += {'compat-v9-recovery': files('v9-recovery.bats')}
compat_tests += {'compat-v8-signal': files('v8-signal.bats')}
compat_tests += {'compat-v8-states': files('v8-states.bats')}
compat_tests += {'compat-v8-worktrees': files('v8-worktrees.bats')}
compat_tests += {'compat-v8-merges': files('v8-merges.bats')}
tests_in_memory += ['compat-v8-merges']
compat_tests += {'compat-v8-queue': files('v8-queue.bats')}
compat_tests += {'compat-v8-runs': files('v8-runs.bats')}
compat_tests += {'compat-v8-removals': files('v8-removals.bats')}
compat_tests += {'compat-v8-ledger-identity': files('v8-ledger-identity.bats')}
compat_tests += {'compat-v8-saves': files('v8-saves.bats')}
tests_in_memory += ['compat-v8-saves']

if is_variable('strata_serve')
  compat_tests += {'compat-v3-notify': files('v3-notify.bats')}
  compat_tests += {'compat-v3-serve': files('v3-serve.bats')}
endif
if has_agents
  compat_tests += {'compat-v5-access': files('v5-access.bats')}
  compat_tests += {'compat-v5-remote': files('v5-remote.bats')}
endif
if has_cluster
  compat_tests += {'compat-v4-cluster': files('v4-cluster.bats')}
  compat_tests += {'compat-v5-cluster-keys': files('v5-cluster-keys.bats')}
endif

test('compat-state', files('state.py'), args: ['check', strata], suite: 'compat', timeout: 300)
test('compat-beside', files('state.py'), args: ['beside', strata, old_dir], suite: 'compat', timeout: 600,
  priority: 75)
test('compat-cli', files('cli.py'), args: strata, suite: 'compat', timeout: 300)
test('compat-api', files('check-api.sh'), args: meson.project_build_root(), env: cli_env, depends: libstrata,
  suite: 'compat', timeout: 300)
compat_tests += {'compat-v9-versions': files('v9-versions.bats')}
compat_tests += {'compat-v9-share': files('v9-share.bats')}
compat_tests += {'compat-v10-alarms': files('v10-alarms.bats')}
compat_tests += {'compat-v10-clients': files('v10-clients.bats')}
compat_tests += {'compat-v11-clients': files('v11-clients.bats')}
compat_tests += {'compat-v10-copies': files('v10-copies.bats')}
compat_tests += {'compat-v10-absent-files': files('v10-absent-files.bats')}
compat_tests += {'compat-v10-garbage': files('v10-garbage.bats')}
compat_tests += {'compat-v10-drops': files('v10-drops.bats')}
compat_tests += {'compat-v10-git': files('v10-git.bats')}
compat_tests += {'compat-v11-git-hooks': files('v11-git-hooks.bats')}
compat_tests += {'compat-v10-grants': files('v10-grants.bats')}
compat_tests += {'compat-v11-locks': files('v11-locks.bats')}
compat_tests += {'compat-v11-profiles': files('v11-profiles.bats')}
compat_tests += {'compat-v11-turns': files('v11-turns.bats')}
compat_tests += {'compat-v11-service': files('v11-service.bats')}
compat_tests += {'compat-v10-homes': files('v10-homes.bats')}
compat_tests += {'compat-v10-merge-bases': files('v10-merge-bases.bats')}
compat_tests += {'compat-v10-people': files('v10-people.bats')}
compat_tests += {'compat-v10-notify': files('v10-notify.bats')}
compat_tests += {'compat-v10-skill-links': files('v10-skill-links.bats')}
compat_tests += {'compat-v10-ssh': files('v10-ssh.bats')}
compat_tests += {'compat-v10-zeros': files('v10-zeros.bats')}
compat_tests += {'compat-v9-sync': files('v9-sync.bats')}
compat_tests += {'compat-v6-recipes': files('v6-recipes.bats')}
compat_tests += {'compat-v6-outages': files('v6-outages.bats')}
foreach release : ['0.7.0', '0.8.0', '0.9.0']
  test('compat-versions-' + release, files('beside.sh'), args: [release, files('../frontends/cli/files/version_properties.py')],
    env: cli_env + in_memory, depends: strata, suite: 'compat', timeout: 900)
endforeach
compat_tests += {'compat-v10-crontab': files('v10-crontab.bats')}
compat_tests += {'compat-v10-rule-store': files('v10-rule-store.bats')}
compat_tests += {'compat-v11-leaks': files('v11-leaks.bats')}
