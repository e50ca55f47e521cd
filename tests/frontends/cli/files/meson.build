command_tests += {'whole-directory-fields': files('whole_fields.bats')}
command_tests += {'file-fields': files('file_fields.bats')}
command_tests += {'hold-fields': files('hold_fields.bats')}
tests_in_memory += ['hold-fields']
command_tests += {'view-fields': files('view_fields.bats')}
command_tests += {'accidents': files('accidents.bats')}
command_tests += {'adopt': files('adopt.bats')}
command_tests += {'directory': files('directory.bats')}
command_tests += {'adopt-heartbeat': files('adopt_heartbeat.bats')}
command_tests += {'files': files('files.bats')}
command_tests += {'file-history': files('history.bats')}
tests_in_memory += ['file-history']
command_tests += {'late-writes': files('late_writes.bats')}
if host_machine.system() == 'linux' and not get_option('portable')
  command_tests += {'open-files': files('open_files.bats')}
endif
command_tests += {'mac-names': files('mac_names.bats')}
command_tests += {'new-folders': files('new_folders.bats')}
command_tests += {'outdated-saves': files('outdated_saves.bats')}
command_tests += {'presumed-authors': files('presumed_authors.bats')}
command_tests += {'merge': files('merge.bats')}
command_tests += {'merges': files('merges.bats')}
command_tests += {'queue': files('queue.bats')}
command_tests += {'queue-layout': files('queue_layout.bats')}
command_tests += {'queue-order': files('queue_order.bats')}
command_tests += {'refused-edits': files('refused_edits.bats')}
command_tests += {'renames': files('renames.bats')}
command_tests += {'vault': files('vault.bats')}
tests_in_memory += ['renames', 'vault']
command_tests += {'removals': files('removals.bats')}
command_tests += {'saves': files('saves.bats')}
command_tests += {'project-rules': files('project_rules.bats')}
command_tests += {'preview-property': files('preview_property.bats')}
test('preview-property-search', search, args: ['env', 'SEED={seed}', bats.full_path(), files('preview_property.bats')],
  env: cli_env + in_memory, depends: programs, suite: 'searches', timeout: search_timeout)
command_tests += {'share': files('share.bats')}
command_tests += {'taking-back': files('taking_back.bats')}
tests_in_memory += ['taking-back']
command_tests += {'share-advice': files('share_advice.bats')}
command_tests += {'share-clients': files('share_clients.bats')}
command_tests += {'share-clients-kills': files('share_clients_kills.bats')}
test('share-clients-kills-search', search, args: ['env', 'KILL_SEED={seed}', bats.full_path(), files('share_clients_kills.bats')],
  env: cli_env + in_memory, depends: [programs, strata_mortal], suite: 'searches', timeout: search_timeout)
command_tests += {'share-commits': files('share_commits.bats')}
command_tests += {'share-machines': files('share_machines.bats')}
command_tests += {'share-mishaps': files('share_mishaps.bats')}
command_tests += {'share-queue': files('share_queue.bats')}
command_tests += {'share-service': files('share_service.bats')}
command_tests += {'share-slow-line': files('share_slow_line.bats')}
command_tests += {'holds': files('holds.bats')}
command_tests += {'file-metadata': files('file_metadata.bats')}
command_tests += {'owner-only': files('owner_only.bats')}
tests_in_memory += ['owner-only']
command_tests += {'private-copies': files('private_copies.bats')}
command_tests += {'absent-files': files('absent_files.bats')}
command_tests += {'staying-local': files('staying_local.bats')}
command_tests += {'followed-links': files('followed_links.bats')}
command_tests += {'home-table': files('home_table.bats')}
command_tests += {'edit-then-pull': files('edit_then_pull.bats')}
command_tests += {'pull-then-edit': files('pull_then_edit.bats')}
command_tests += {'whole-directory': files('whole_directory.bats')}

test('adopt-random-edits', search, args: [files('random_edits.py'), '{seed}'], env: cli_env + in_memory, depends: strata,
  suite: 'searches', timeout: search_timeout)
test('commits', files('commits.py'), env: cli_env, depends: strata, timeout: 300)
test('queue-pulls', files('queue_pulls.py'), env: cli_env + in_memory, depends: strata, timeout: 300)
# The successive versions of a real QUEUE.md as direct edits: of the task view, of a generic list.
foreach view : ['queue', 'facts']
  test('versions-' + view, files('queue_versions.py'), args: view, env: cli_env, depends: strata, timeout: 300)
endforeach
command_tests += {'adopt-entries': files('adopt_entries.bats')}
test('adoption-properties', files('adoption_properties.py'), env: cli_env + in_memory, depends: strata, timeout: 300)
command_tests += {'adopt-restored': files('adopt_restored.bats')}
test('concurrent-saves', files('concurrent_saves.py'), env: cli_env + in_memory, depends: strata, timeout: 300)
test('privacy-properties', files('privacy_properties.py'), env: cli_env + in_memory, depends: strata, timeout: 300)
test('merge-properties', files('merge_properties.py'), env: cli_env + in_memory, depends: strata, timeout: 600)
tests_in_memory += ['accidents', 'merges']
command_tests += {'file-versions': files('versions.bats')}
tests_in_memory += ['file-versions']
foreach name, options : {'drops': ['--drops'], 'remote': ['--drops', '--remote'], 'recurring': ['--recurring']}
  test('version-properties-' + name, search, args: [files('version_properties.py'), options, '--first', '{seed}', '--seeds', '1'],
    env: cli_env + in_memory, depends: [strata, strata_mortal], suite: 'searches', timeout: search_timeout)
endforeach
test('version-properties', files('version_properties.py'), env: cli_env + in_memory, depends: [strata, strata_mortal],
  timeout: 600)
command_tests += {'project-memory': files('project_memory.bats')}
tests_in_memory += ['project-memory']
test('project-memory-kills-search', search,
  args: ['env', 'KILL_SEED={seed}', bats.full_path(), '-f', 'killed', files('project_memory.bats')],
  env: cli_env + in_memory, depends: [strata, strata_mortal], suite: 'searches', timeout: search_timeout)
command_tests += {'claude-imports': files('claude_imports.bats')}
command_tests += {'skill-links': files('skill_links.bats')}
command_tests += {'commit-guard': files('commit_guard.bats')}
command_tests += {'git-backups-leave-out': files('kept_from_git.bats')}
command_tests += {'ignored-shared': files('ignored_shared.bats')}
command_tests += {'share-public': files('share_public.bats')}
command_tests += {'home-repository': files('home_repository.bats')}
command_tests += {'switch-to-clients': files('switch_to_clients.bats')}
