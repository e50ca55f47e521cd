command_tests += {'git-one-answer': files('one_answer.bats')}
command_tests += {'git-failing': files('failing_git.bats')}
command_tests += {'git-reftable': files('reftable.bats')}
library_tests += {'git_questions': files('test_git_questions.c')}
library_tests += {'git_url': files('test_git_url.c')}
library_tests += {'git_address': files('test_git_address.c')}
library_tests += {'git_answer': files('test_git_answer.c')}
