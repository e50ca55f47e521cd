command_tests += {'monitoring': files('monitoring.bats')}
command_tests += {'people': files('people.bats')}
command_tests += {'operator-fields': files('operator_fields.bats')}
command_tests += {'operator-habits': files('habits.py')}
command_tests += {'operator-readme': files('readme.py')}
command_tests += {'operator-timeline': files('timeline.bats')}
command_tests += {'operator-top': files('top.py')}
command_tests += {'sharing-warnings': files('sharing_warnings.bats')}
