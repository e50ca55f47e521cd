# Each fuzz target runs over its corpus as a test, without a fuzzer. scripts/fuzz.sh does the fuzzing. Both programs
# of a target link the same libraries, so the tests show that the fuzzer links too.
fuzz_targets = [
  'agents_request',
  'audit',
  'claude_imports',
  'cluster_addresses',
  'costs',
  'edit',
  'etcd_reply',
  'file_names',
  'git_batch',
  'git_listings',
  'git_members',
  'git_tree',
  'guard_entries',
  'headless_result',
  'import_beads',
  'import_csv',
  'import_items',
  'import_jsonl',
  'import_memory',
  'import_queue',
  'import_trackers',
  'letter',
  'mcp',
  'merge_entries',
  'merge_jsonl',
  'merge_lines',
  'merge_tasks',
  'notify_answer',
  'plan_answer',
  'queue_file',
  'record',
  'redaction',
  'schedule',
  'secret_formats',
  'segment_draft',
  'server_url',
  'shell_naming',
  'snapshot',
  'text_form',
  'view',
  'worktree_state',
]

is_fuzzing = '-fsanitize=fuzzer-no-link' in get_option('c_args')

foreach name : fuzz_targets
  # The decoder needs only the core, so CI can afford to build this fuzzer.
  libraries = name == 'record' ? [memory_core] : [program_archive, memory_core, libstrata]
  linked = {'include_directories': test_inc, 'dependencies': [jansson, sqlite, xxhash], 'link_with': libraries}

  corpus = run_command('sh', '-c', f'ls -d corpus/@name@/*', check: true).stdout()
  replay = executable('replay_' + name, 'replay.c', f'fuzz_@name@.c', kwargs: linked)
  test('replay-' + name, replay, args: files(corpus.strip().split()))

  # With a low limit, short inputs reach what the merge does beyond it.
  own_sources = name == 'merge_lines' ? files('../src/engine/merge/line_merge.c') : []
  own_limits = name == 'merge_lines' ? ['-DST_LINES_EDITS_MAX=12'] : []
  if is_fuzzing
    executable('fuzz_' + name, f'fuzz_@name@.c', own_sources, c_args: own_limits, link_args: '-fsanitize=fuzzer',
      kwargs: linked)
  endif
endforeach
