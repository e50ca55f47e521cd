command_tests += {'forge-notices': files('notices.bats')}
command_tests += {'github': files('test_github.py')}
command_tests += {'gitea': files('test_gitea.py')}
