command_tests += {'audit-fields': files('audit_fields.bats')}
command_tests += {'audit-files': files('files.bats')}
command_tests += {'audit-workspace': files('workspace.bats')}
command_tests += {'audit-landing': files('landing.bats')}

test('audit-misuse', files('misuse.sh'), args: strata, timeout: 120)
test('audit-planted', python, args: ['-B', files('planted.py'), strata, '1'], timeout: 600)
test('audit-real-fleet', files('real_fleet.sh'),
  args: [strata, meson.project_source_root() / '../shared/data/issues/gastown.events.jsonl.gz'], timeout: 120)
