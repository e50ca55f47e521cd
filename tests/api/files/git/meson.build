# Git in a shared folder. `--help` describes each script.
command_tests += {'git-or-save': files('git_or_save.bats')}
command_tests += {'git-hooks': files('hooks.bats')}
command_tests += {'git-recurring-texts': files('recurring_texts.bats')}
command_tests += {'git-stopped': files('stopped_git.bats')}
command_tests += {'git-running': files('running_git.bats')}
command_tests += {'git-dotfiles': files('dotfiles.bats')}
command_tests += {'git-imports': files('imports.bats')}
command_tests += {'git-backups': files('backups.bats')}
command_tests += {'git-branches': files('branches.bats')}
command_tests += {'git-late-looks': files('late_looks.bats')}
command_tests += {'git-queue-commits': files('queue_commits.bats')}

reftable = ' --ref-format reftable'

# The names with `full` are in costly.txt.
git_matrices = {
  'quick': '--append after --commands commit-rebase pull-named stash-paths checkout restore clean',
  'extended': '--append before --commands commit-merge stash-pull-pop stash --with all --without job services',
  'job': '--append before --commands commit-rebase reset --with job',
  'reftable': '--append after --commands commit-merge stash' + reftable,
  'full': '',
  'full-new-git': '--new-git',
  'full-reftable': reftable,
  'full-extended': '--with all --without job services',
  'full-job': '--with job web',
  'full-services': '--with services',
}
git_histories = {
  'quick': '--habits rebase merge web --count 2',
  'extended': '--habits merge web --with all --without services',
  'reftable': '--habits rebase web --seed 2 --with all-pull named-pull' + reftable,
  'full': '--count 100',
  'full-extended': '--seed 100 --count 20 --with all --without services recurring',
  'full-reftable': '--seed 200 --count 10 --with all --without services recurring' + reftable,
  'full-services': '--seed 300 --count 5 --with all --without recurring',
  # Known faults of the habit `web`: seed 1 can end in a needless conflict, and with all extensions, seed 100 in a note.
  'full-recurring': '--habits rebase merge web --seed 2 --count 3 --with recurring third all-pull job',
}
git_turns = {
  'quick': '--habits mixed --with third queue',
  'undoing': '--guards sync --habits reset stash',
  'own-hooks': '--guards sync --habits mixed --own-hooks' + reftable,
  'full': '--habits mixed --count 100',
  'full-habits': '--habits none after before reset stash --count 30',
  'full-own-hooks': '--seed 100 --count 10 --own-hooks --new-git',
  'full-reftable': '--seed 200 --count 10' + reftable,
  'full-extended': '--habits mixed --seed 300 --count 20 --with third queue',
  'full-services': '--habits mixed --seed 400 --count 5 --with all',
}
git_backups = {
  'quick': '',
  'full': '--rounds 500',
  'full-new-git': '--seed 1 --rounds 500 --new-git',
}

scripts = {
  'git_matrix.py': git_matrices,
  'git_histories.py': git_histories,
  'git_turns.py': git_turns,
  'git_backups.py': git_backups,
}
foreach script, variants : scripts
  foreach name, options : variants
    test('beside-' + fs.stem(script).replace('_', '-') + '-' + name, files(script), args: options.split(),
      env: cli_env + in_memory, depends: strata, timeout: name.startswith('full') ? 10800 : 900)
  endforeach
endforeach

test('beside-git-undos', files('git_undos.py'), args: ['--seed', '33'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-undos-and-edits', files('git_undos.py'), args: ['--go-on', '--seed', '2'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-undos-recurring', files('git_undos.py'), args: ['--with', 'recurring', '--go-on'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-queue-without-reflog', files('queue_histories.py'), args: ['--no-reflog'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-queue-histories', files('queue_histories.py'), env: cli_env + in_memory, depends: strata, timeout: 900)
command_tests += {'encrypted-paths': files('encrypted_paths.bats')}
command_tests += {'git-merge-bases': files('merge_bases.bats')}
