command_tests += {'git-one-answer': files('one_answer.bats')}
