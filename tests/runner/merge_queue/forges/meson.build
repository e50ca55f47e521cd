command_tests += {'github': files('test_github.py')}
command_tests += {'gitea': files('test_gitea.py')}
