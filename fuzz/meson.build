# Each fuzz target runs over its corpus as a test, without a fuzzer. scripts/fuzz.sh does the fuzzing.
fuzz_targets = [
  'agents_request',
  'audit',
  'cluster_addresses',
  'costs',
  'edit',
  'etcd_reply',
  'git_tree',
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
  'merge_jsonl',
  'merge_lines',
  'notify_answer',
  'queue_file',
  'record',
  'redaction',
  'schedule',
  'segment_draft',
  'server_url',
  'shell_naming',
  'snapshot',
  'text_form',
  'view',
]

foreach name : fuzz_targets
  corpus = run_command('sh', '-c', f'ls -d corpus/@name@/*', check: true).stdout()
  replay = executable('replay_' + name, 'replay.c', f'fuzz_@name@.c', include_directories: test_inc,
    dependencies: [jansson, sqlite, xxhash], link_with: [program_archive, memory_core, libstrata])
  test('replay-' + name, replay, args: files(corpus.strip().split()))
endforeach
