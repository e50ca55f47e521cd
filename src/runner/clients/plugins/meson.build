# Each plugin is installed as one file. So its modules are joined, and each comes after those that it imports.
embedded_texts = {
  'opencode_script': files('opencode.js'),
  'openclaw_manifest': files('openclaw/openclaw.plugin.json'),
  'openclaw_script': files(
    'openclaw/program.js',
    'openclaw/memory.js',
    'openclaw/runs.js',
    'openclaw/waking.js',
    'openclaw/due_jobs.js',
    'openclaw/turns.js',
    'openclaw/plugin.js',
  ),
}

foreach name, parts : embedded_texts
  program_sources += custom_target(input: parts, output: name + '.c',
    command: [find_program('embed_text.py'), '@OUTPUT@', name, '@INPUT@'])
endforeach
