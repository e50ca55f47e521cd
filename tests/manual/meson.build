# The manual is true. After a change of the help or of what a command prints, `make manual` updates the pages.
test('manual-links', files('page_links.py'))
test('manual-environment-variables', files('environment_variables.py'))
test('manual-retired-phrases', files('retired_phrases.py'))
test('manual-scope', files('scope.py'))
test('manual-site', files('built_site.py'), timeout: 600)
test('manual-bare-make', bats, args: files('bare_make.bats'))
test('manual-debugging-commands', bats, args: files('debugging_commands.bats'), env: cli_env, depends: strata, timeout: 600)
foreach name : ['guides', 'named_options']
  test('manual-' + name, files(name + '.py'), env: cli_env, depends: programs, timeout: 600)
endforeach
test('manual-routes', files('routes.py'), env: cli_env, depends: print_table)
test('manual-reference', files('../../scripts/reference.py'), args: [strata, '--check'], timeout: 120)
test('manual-local-state', files('../../scripts/local_state.py'), args: '--check')
test('json', files('json_keys.py'), env: cli_env, depends: programs, timeout: 300)
foreach name : ['hello', 'man', 'tour']
  test(name, files(name + '.sh'), env: cli_env, depends: [strata, libstrata],
    workdir: meson.project_source_root(), timeout: 300)
endforeach
