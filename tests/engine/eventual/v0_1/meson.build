core_tests += {'test_document_old': files('test_document_old.c') + state_world}
