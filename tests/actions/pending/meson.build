# The tests of src/actions/pending/.
command_tests += {'pending-whole-file-fields': files('whole_file_fields.bats')}
command_tests += {'pending-item-fields': files('item_fields.bats')}
command_tests += {'operator-cases': files('cases.bats')}
command_tests += {'pending-commands': files('failed_commands.bats')}
command_tests += {'pending-stops': files('stops.bats')}
command_tests += {'pending-answers': files('answers.bats')}
command_tests += {'pending-whole-file': files('whole_file.bats')}
