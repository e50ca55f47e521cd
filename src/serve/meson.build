# strata-serve, with the page in it. docs/internals/parts.md says where to begin.
fs = import('fs')

page_files = files(
  'page/actions.js',
  'page/agents.js',
  'page/answers.js',
  'page/base.css',
  'page/budgets.js',
  'page/connection.js',
  'page/diff_view.js',
  'page/dom.js',
  'page/evidence.js',
  'page/facts.js',
  'page/fields.js',
  'page/files.js',
  'page/graph.js',
  'page/icon.svg',
  'page/icons.js',
  'page/index.html',
  'page/keys.js',
  'page/lanes.js',
  'page/machines.js',
  'page/main.js',
  'page/needs.js',
  'page/parts.css',
  'page/parts.js',
  'page/landing.js',
  'page/pauses.js',
  'page/report.js',
  'page/review.css',
  'page/review.js',
  'page/routes.js',
  'page/sections.css',
  'page/store.js',
  'page/task_forms.js',
  'page/task_sheet.js',
  'page/task_story.js',
  'page/task_undo.js',
  'page/tasks.js',
  'page/timeline.js',
  'page/transcript.js',
  'page/workspace.js',
)

# Each library comes from `npm ci` in this folder, or else from Debian's package.
page_libraries = {
  'dagre/dist/dagre.min.js': '/usr/lib/python3/dist-packages/xstatic/pkg/dagre/data/dagre.min.js',
  'diff/dist/diff.js': '/usr/share/nodejs/diff/dist/diff.js',
}
foreach name, packaged : page_libraries
  path = fs.exists('node_modules' / name) ? 'node_modules' / name : packaged
  if not fs.exists(path)
    advice = f'strata-serve needs @name@: run `scripts/deps.sh` or `npm ci --prefix src/serve`'
    assert(not get_option('serve').enabled(), advice)
    warning(advice)
    subdir_done()
  endif
  page_files += files(path)
endforeach

embedded_page = custom_target(input: page_files, output: 'embedded_page.c',
  command: [find_program('embed.py'), '@OUTPUT@', '@INPUT@'])

serve_sources = files(
  'api.c',
  'carry_request.c',
  'event_stream.c',
  'http_access.c',
  'http_replies.c',
  'http_routes.c',
  'metrics.c',
  'notify_answer.c',
  'notify_main.c',
  'notify_post.c',
  'notify_progress.c',
  'notify_send.c',
  'run_commands.c',
  'serve_main.c',
  'state_changes.c',
)

serve_dependencies = [jansson, microhttpd, curl]
subdir('peers')
if has_peers
  subdir('exchange')
  subdir('cluster')
  serve_sources += peers_sources + exchange_sources + cluster_sources
  serve_dependencies += declare_dependency(dependencies: peers_dependencies, compile_args: '-DHAVE_CLUSTER')
endif
if gnutls.found()
  subdir('agents')
  serve_sources += agents_sources
  serve_dependencies += declare_dependency(dependencies: [gnutls, dependency('threads')], compile_args: '-DHAVE_AGENTS')
endif

# The archive has nothing of cli/, so a call of it does not link. The linker takes from it only what the server uses.
shared_sources = []
foreach source : program_sources
  parent = fs.parent(source)
  if 'cli' not in [fs.name(parent), fs.name(fs.parent(parent))]
    shared_sources += source
  endif
endforeach
strata_parts = static_library('strata_parts', objects: strata.extract_objects(shared_sources))

strata_serve = executable('strata-serve', serve_sources, embedded_page,
  include_directories: inc,
  dependencies: serve_dependencies,
  link_with: [strata_parts, libstrata],
  install: true)
