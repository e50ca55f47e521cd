command_tests += {
  'grants': files('grants.bats'),
  'grants-intent': files('intent.bats'),
  'grants-outdated': files('outdated_files.bats'),
  'grants-dead-holders': files('dead_holders.bats'),
  'grants-releases': files('releases.bats'),
  'grants-spellings': files('spellings.bats'),
  'grants-strict-files': files('strict_files.bats'),
}
library_tests += {'grants-dependence': files('test_dependence.c')}
