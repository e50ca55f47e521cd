command_tests += {'git-ledger-archived-keys': files('archived_keys.bats')}
command_tests += {
  'git-ledger-order': files('order.bats'),
  'git-ledger-moves': files('moves.bats'),
  'git-ledger-recovery': files('recovery.bats'),
  'git-ledger-home': files('home.bats'),
  'git-ledger-joining': files('joining.bats'),
  'git-ledger-short-lived': files('short_lived.bats'),
  'git-ledger-ephemeral': files('ephemeral.bats'),
  'git-ledger-ephemeral-batches': files('ephemeral_batches.bats'),
  'git-ledger-reused-runner': files('reused_runner.bats'),
  'git-ledger-dead-jobs': files('dead_jobs.bats'),
  'git-ledger-hosts': files('hosts.bats'),
  'git-ledger-crontab': files('crontab.bats'),
  'git-ledger-deleted-lines': files('deleted_lines.bats'),
  'git-ledger-time': files('time.bats'),
  'git-ledger-identity': files('identity.bats'),
  'git-ledger-outcomes': files('outcomes.bats'),
  'git-ledger-run': files('run.bats'),
  'git-ledger-handover': files('handover.bats'),
  'git-ledger-waits': files('waits.bats'),
  'git-ledger-no-waiting': files('no_waiting.bats'),
}
library_tests += {'git_peers': files('test_git_peers.c'), 'git_pace': files('test_git_pace.c')}
library_tests += {'git_machine': files('test_git_machine.c')}
library_tests += {'git_lanes': files('test_git_lanes.c')}
executable('git_history', '../../../../../bench/git_history.c', include_directories: inc, dependencies: [sqlite, xxhash],
  link_with: libstrata)
