# The tests of src/runner/planner/.
test('plan-answers', executable('test_plan_answers', 'test_plan_answers.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))

command_tests += {'plan-fields': files('plan_fields.bats')}
command_tests += {'plan-command': files('plan.bats')}
command_tests += {'plan-again': files('plan_again.bats')}
command_tests += {'plan-heirs': files('plan_heirs.bats')}
command_tests += {'plan-identity': files('plan_identity.bats')}
command_tests += {'plan-files': files('plan_files.bats')}
command_tests += {'plan-replanning': files('replanning.py')}
command_tests += {'plan-replanning-clones': files('replanning_clones.py')}
command_tests += {'plan-clones': files('plan_clones.bats')}
