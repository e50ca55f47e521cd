command_tests += {'search-fields': files('search_fields.bats')}
command_tests += {'items': files('items.bats')}
command_tests += {'search': files('search.bats')}
