command_tests += {'operator-cases': files('cases.bats')}
command_tests += {'operator-habits': files('habits.py')}
command_tests += {'operator-readme': files('readme.py')}
command_tests += {'operator-timeline': files('timeline.bats')}
command_tests += {'operator-top': files('top.py')}
command_tests += {'pending-commands': files('failed_commands.bats')}
command_tests += {'pending-stops': files('stops.bats')}
