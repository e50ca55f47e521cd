command_tests += {
  'grants': files('grants.bats'),
  'grants-intent': files('intent.bats'),
  'grants-releases': files('releases.bats'),
  'grants-strict-files': files('strict_files.bats'),
}
