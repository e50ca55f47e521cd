# strata-serve, with the page in it. docs/internals/parts.md says where to begin.
fs = import('fs')

page_files = files(
  'dashboard/actions.js',
  'dashboard/address.js',
  'dashboard/agents.js',
  'dashboard/answers.js',
  'dashboard/base.css',
  'dashboard/blocked_machines.js',
  'dashboard/budgets.js',
  'dashboard/change_authors.js',
  'dashboard/common_lines.js',
  'dashboard/conflict.js',
  'dashboard/conflict_sides.js',
  'dashboard/connection.js',
  'dashboard/diff_view.js',
  'dashboard/dom.js',
  'dashboard/edit_form.js',
  'dashboard/evidence.js',
  'dashboard/fact_sheet.js',
  'dashboard/facts.js',
  'dashboard/fields.js',
  'dashboard/file_changes.js',
  'dashboard/file_page.js',
  'dashboard/file_tree.js',
  'dashboard/files.css',
  'dashboard/files.js',
  'dashboard/filters.js',
  'dashboard/graph.js',
  'dashboard/icon.svg',
  'dashboard/icons.js',
  'dashboard/index.html',
  'dashboard/keys.js',
  'dashboard/lanes.js',
  'dashboard/machines.js',
  'dashboard/main.js',
  'dashboard/markdown.css',
  'dashboard/markdown.js',
  'dashboard/merge_lines.js',
  'dashboard/needs.js',
  'dashboard/overview.js',
  'dashboard/parts.css',
  'dashboard/parts.js',
  'dashboard/landing.js',
  'dashboard/pauses.js',
  'dashboard/people.js',
  'dashboard/picture.js',
  'dashboard/replicas.js',
  'dashboard/report.js',
  'dashboard/report_lists.js',
  'dashboard/review.css',
  'dashboard/review.js',
  'dashboard/routes.js',
  'dashboard/run.css',
  'dashboard/run.js',
  'dashboard/scroll_memory.js',
  'dashboard/sections.css',
  'dashboard/seen.js',
  'dashboard/slow_reads.js',
  'dashboard/stalled.js',
  'dashboard/steps.js',
  'dashboard/store.js',
  'dashboard/take_back.js',
  'dashboard/take_back_plan.js',
  'dashboard/task_dependencies.js',
  'dashboard/task_forms.js',
  'dashboard/task_sheet.js',
  'dashboard/task_story.js',
  'dashboard/task_undo.js',
  'dashboard/tasks.js',
  'dashboard/timeline.js',
  'dashboard/timeline_names.js',
  'dashboard/transcript.js',
  'dashboard/workspace.js',
)

# Each library comes from `npm ci` in this folder, or else from Debian's package.
page_libraries = {
  'dagre.js': {
    'npm': 'node_modules/@dagrejs/dagre/dist/dagre.esm.js',
    'debian': '/usr/lib/python3/dist-packages/xstatic/pkg/dagre/data/dagre.min.js',
  },
  'diff.js': {
    'npm': 'node_modules/diff/dist/diff.js',
    'debian': '/usr/share/nodejs/diff/dist/diff.js',
  },
}
foreach name, paths : page_libraries
  path = fs.exists(paths['npm']) ? paths['npm'] : paths['debian']
  if not fs.exists(path)
    advice = f'strata-serve needs @name@: run `scripts/deps.sh` or `npm ci --prefix src/frontends/serve`'
    assert(not get_option('serve').enabled(), advice)
    warning(advice)
    subdir_done()
  endif
  page_files += fs.copyfile(path, name)
endforeach

embedded_page = custom_target(input: page_files, output: 'embedded_page.c',
  command: [find_program('embed.py'), '@OUTPUT@', '@INPUT@'])

serve_sources = files(
  'api.c',
  'api_run.c',
  'event_stream.c',
  'http_access.c',
  'http_replies.c',
  'http_routes.c',
  'markdown_tree.c',
  'metrics.c',
  'retries/request_ids.c',
  'run_commands.c',
  'serve_main.c',
  'state_changes.c',
)

serve_dependencies = [jansson, microhttpd]
subdir('peers')
if has_peers
  subdir('exchange')
  subdir('cluster')
  serve_sources += peers_sources + exchange_sources + cluster_sources
  serve_dependencies += declare_dependency(dependencies: peers_dependencies, compile_args: '-DHAVE_CLUSTER')
endif
if gnutls.found()
  subdir('agents')
  serve_sources += agents_sources + files('peers/credential.c')
  serve_dependencies += declare_dependency(dependencies: [gnutls, dependency('threads')], compile_args: '-DHAVE_AGENTS')
endif

# The archive has nothing of cli/, so a call of it does not link. The linker takes from it only what the server uses.
strata_parts = static_library('strata_parts', objects: strata.extract_objects(sources_without_cli))
