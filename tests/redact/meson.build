# Redacting secrets, and shrinking the ledger.
foreach name, file : {'redact': 'redact.bats', 'redact-copies': 'copies.bats'}
  test(name, bats, args: files(file), env: cli_env, depends: [strata, strata_mortal], timeout: 600)
endforeach

foreach name, file : {'ledger-rewrite': 'test_rewrite', 'redact-mishaps': 'test_redact_mishaps'}
  test(name, executable(file, file + '.c', '../lib_world.c', include_directories: [inc, test_inc],
      dependencies: [cmocka, sqlite, xxhash], link_with: libstrata, link_args: '-Wl,--wrap=st_env_posix'),
    env: {'STRATA_FIND_SECRET': meson.current_source_dir() / 'find_secret.py'}, timeout: 600)
endforeach
