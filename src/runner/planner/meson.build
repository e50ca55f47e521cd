program_sources += files(
  'plan_again.c',
  'plan_answer.c',
  'plan_client.c',
  'plan_file.c',
  'plan_heirs.c',
  'plan_order.c',
  'plan_prompt.c',
  'plan_text.c',
)
