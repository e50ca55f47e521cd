command_tests += {'items': files('items.bats')}
command_tests += {'search': files('search.bats')}
