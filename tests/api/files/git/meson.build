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

# The names with `search` are in costly.txt.
git_matrices = {
  'quick': '--append after --commands commit-rebase pull-named stash-paths checkout restore clean',
  'extended': '--append before --commands commit-merge stash-pull-pop stash --with all --without job services',
  'job': '--append before --commands commit-rebase reset --with job',
  'reftable': '--append after --commands commit-merge stash' + reftable,
  'search': '--one',
  'search-new-git': '--one --new-git',
  'search-reftable': '--one' + reftable,
  'search-extended': '--one --with all --without job services',
  'search-job': '--one --with job web',
  'search-services': '--one --with services',
}
git_histories = {
  'quick': '--habits rebase merge web --count 2',
  'extended': '--habits merge web --with all --without services',
  'reftable': '--habits rebase web --seed 2 --with all-pull named-pull' + reftable,
  'search': '--one',
  'search-extended': '--one --with all --without services recurring',
  'search-reftable': '--one --with all --without services recurring' + reftable,
  'search-services': '--one --with all --without recurring',
  'search-recurring': '--one --habits rebase merge --with recurring third all-pull job',
  # The habit `web` has known faults with errands: seed 1 can end in a needless conflict, and with all extensions, seed 100 in a note.
  'recurring-web': '--habits web --seed 2 --count 3 --with recurring third all-pull job',
}
git_turns = {
  'quick': '--habits mixed --with third queue',
  'undoing': '--guards sync --habits reset stash',
  'own-hooks': '--guards sync --habits mixed --own-hooks' + reftable,
  'search': '--one --habits mixed',
  'search-habits': '--one --habits none after before reset stash',
  'search-own-hooks': '--one --own-hooks --new-git',
  'search-reftable': '--one' + reftable,
  'search-extended': '--one --habits mixed --with third queue',
  'search-services': '--one --habits mixed --with all',
}
git_backups = {
  'quick': '',
  'search': '--rounds 25',
  'search-new-git': '--rounds 25 --new-git',
}

scripts = {
  'git_matrix.py': git_matrices,
  'git_histories.py': git_histories,
  'git_turns.py': git_turns,
  'git_backups.py': git_backups,
}
foreach script, variants : scripts
  foreach name, options : variants
    test_name = 'beside-' + fs.stem(script).replace('_', '-') + '-' + name
    if name.startswith('search')
      test(test_name, search, args: [files(script), options.split(), '--seed', '{seed}'], env: cli_env + in_memory,
        depends: strata, suite: 'searches', timeout: search_timeout)
    else
      test(test_name, files(script), args: options.split(), env: cli_env + in_memory, depends: strata, timeout: 900)
    endif
  endforeach
endforeach

test('beside-git-undos', files('git_undos.py'), args: ['--seed', '33'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-undos-and-edits', files('git_undos.py'), args: ['--go-on', '--seed', '2'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-undos-recurring', files('git_undos.py'), args: ['--with', 'recurring', '--go-on'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-queue-without-reflog', files('queue_histories.py'), args: ['--no-reflog'], env: cli_env + in_memory, depends: strata, timeout: 900)
test('beside-git-queue-histories', files('queue_histories.py'), env: cli_env + in_memory, depends: strata, timeout: 900)
command_tests += {'encrypted-paths': files('encrypted_paths.bats')}
command_tests += {'git-merge-bases': files('merge_bases.bats')}
