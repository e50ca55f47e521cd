command_tests += {'undo-fields': files('undo_fields.bats')}
command_tests += {'guard-fields': files('guard_fields.bats')}
command_tests += {'land-fields': files('land_fields.bats')}
command_tests += {'land-own-work': files('own_work.bats')}
command_tests += {'land-whole-work': files('whole_work.bats')}
command_tests += {'land-later-work': files('later_work.bats')}
command_tests += {'land-change': files('change.bats')}
command_tests += {'land': files('land.bats')}
command_tests += {'undo': files('undo.bats')}
command_tests += {'undo-after': files('undo_after.bats')}
command_tests += {'undo-holds': files('undo_holds.bats')}
command_tests += {'undo-lands': files('undo_lands.bats')}
command_tests += {'diff': files('diff.bats')}
command_tests += {'land-ahead': files('land_ahead.bats')}
command_tests += {'land-repeats': files('land_repeats.bats')}
command_tests += {'land-appends': files('land_appends.bats')}
command_tests += {'land-checkout': files('land_checkout.bats')}
command_tests += {'land-guards': files('land_guards.bats')}
command_tests += {'land-harm': files('land_harm.bats')}
command_tests += {'land-kills': files('land_kills.bats')}
command_tests += {'land-lock': files('land_lock.bats')}
command_tests += {'land-several': files('several.bats')}
command_tests += {'land-several-later': files('several_later.bats')}
command_tests += {'night-branch': files('night_branch.bats')}
command_tests += {'night-merge': files('night_merge.bats')}
command_tests += {'land-requests': files('land_requests.bats')}
command_tests += {'land-request-reviews': files('land_request_reviews.bats')}
command_tests += {'land-history': files('land_history.bats')}
command_tests += {'land-request-kills': files('land_request_kills.bats')}

foreach name : has_cluster ? ['on_one_machine', 'on_a_cluster'] : ['on_one_machine']
  test('land-' + name.replace('_', '-'), files('land_storm.py'), args: [strata, name], env: cluster_env,
    depends: programs, timeout: 900)
endforeach

test('land-several-storm', files('several_storm.py'), args: [strata, '--every', '9'], depends: strata, timeout: 900)
test('land-several-storm-search', search, args: [files('several_storm.py'), strata, '--every', '9', '--seed', '{seed}'],
  depends: strata, suite: 'searches', timeout: search_timeout)

foreach name : ['test_guard_patterns', 'test_land_ahead', 'test_land_queue', 'test_land_steps', 'test_landing_events']
  test(name, executable(name, name + '.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
endforeach

subdir('forges')
