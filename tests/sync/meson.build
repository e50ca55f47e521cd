command_tests += {'safety-sync': files('unsent.bats')}
library_tests += {'lib-fetched': files('test_lib_fetched.c')}

foreach name : ['sync', 'git_records']
  test(name, bats, args: files(name + '.bats'), env: cli_env + in_memory, depends: [strata, strata_mortal],
    timeout: 900)
endforeach
