library_sources += files(
  'git.c',
  'git_address.c',
  'git_answer.c',
  'git_ask.c',
  'git_changes.c',
  'git_command.c',
  'git_branch_names.c',
  'git_layout.c',
  'git_listing.c',
  'git_maintenance.c',
  'git_objects.c',
  'git_public.c',
  'git_reflog.c',
  'git_refusal.c',
  'git_remote.c',
  'git_repair.c',
  'git_running.c',
  'git_ssh.c',
  'git_ssh_settings.c',
  'git_url.c',
)

configure_file(input: 'git_maintenance.sh', output: 'script_texts.h', capture: true, command: [embed_scripts, '@INPUT@'])
