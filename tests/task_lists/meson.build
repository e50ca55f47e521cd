# Reading task lists in Markdown.
foreach name : ['plain_lines', 'holds', 'tools']
  test('task-lists-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('compat-v5-task-lists', bats, args: files('../compat/v5-task-lists.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 300)
