# Reading task lists in Markdown.
foreach name : ['plain_lines']
  test('task-lists-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
