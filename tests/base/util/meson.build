library_tests += {'test_text_encoding': files('test_text_encoding.c')}
command_tests += {'encodings': files('encodings.bats')}
