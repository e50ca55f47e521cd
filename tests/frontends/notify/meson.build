test('notify-answer', executable('test_notify_answer', 'test_notify_answer.c', '../../../src/frontends/notify/notify_answer.c',
    '../../../src/base/os/utf8_snprintf.c',
    include_directories: inc, dependencies: jansson))

command_tests += {'notify-event-fields': files('event_fields.bats')}
command_tests += {'notify-service': files('service.bats')}
command_tests += {'notify-once': files('once.bats')}
command_tests += {'notify-week': files('week.bats')}
if is_variable('strata_serve')
  command_tests += {'notify': files('notify.bats')}
endif
if is_variable('strata_serve')
  command_tests += {'notify-stored-targets': files('stored_targets.bats')}
endif
