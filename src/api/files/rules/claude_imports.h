/*
 * claude_imports.h - shares the Markdown files that CLAUDE.md imports, under `share --clients`.
 *
 * No list is stored: each replica reads its own tracked files. Any replica can write an import into these. So an
 * import only lifts the rule that the unlisted files of Claude Code's home stay. All other rules still apply.
 */
#ifndef ST_CLAUDE_IMPORTS_H
#define ST_CLAUDE_IMPORTS_H

#include "api/files/list/worktree.h"

/* All zero: they have not been read yet. */
struct st_claude_imports {
    struct st_map depths; /* of each file and each folder above it; 1 for CLAUDE.md */
    struct st_arena paths;
};

void st_claude_imports_release(struct st_claude_imports *all);
/* Whether this file is imported, or a file below this DIR/. */
bool st_claude_imports_have(strata *s, struct st_claude_imports *all, const char *path);
/* Tracks the imports that may leave. A new import changes no folder, so a scan would miss its file. */
int st_claude_imports_track(strata *s);
/* Names the imported files that stay here, unless the user has excepted or ignored them. */
void st_claude_imports_describe(strata *s, void (*say)(void *arg, const char *text), void *arg);

#endif
