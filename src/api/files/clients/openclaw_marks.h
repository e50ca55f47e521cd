/*
 * openclaw_marks.h - reads how far OpenClaw trusts a memory file. Strata never writes these marks.
 *
 * At each write of an agent to MEMORY.md, USER.md or memory/NAME.md, OpenClaw 2026.9.6 first stores a mark
 * in <its state>/state/openclaw.sqlite. The file becomes untrusted if the turn had content from the web or
 * from a stranger, or if anything else has changed the file since the agent's last write. It stays so until
 * the agent deletes it. OpenClaw trusts such a file without a mark, and no Markdown file at another path.
 */
#ifndef ST_OPENCLAW_MARKS_H
#define ST_OPENCLAW_MARKS_H

#include "api/files/list/worktree.h"

/* A path of the worktree, as OpenClaw would see it. The strings are parts of that path. */
struct st_memory_path {
    struct st_str folder; /* the agent's workspace, with its slash; "" for the top */
    const char *name;     /* below that */
    bool is_curated;      /* prompts have it; otherwise it is a note */
};

enum st_trust_mark { ST_TRUST_UNMARKED, ST_TRUST_GIVEN, ST_TRUST_DENIED };

/* False if no mark can apply to this path. Pure. */
bool st_memory_path_parse(const char *path, struct st_memory_path *out);
/* Whether this machine has a database that may have marks for the file. */
bool st_openclaw_is_near(const strata *s, const struct st_memory_path *file);
/* To judge a text, read it first: a later write has its mark by then. STRATA_UNAVAILABLE: try again. */
int st_openclaw_mark(strata *s, const struct st_memory_path *file, enum st_trust_mark *out);
/* Whether OpenClaw distrusts the file, and only its present text shows that. Any change would hide the mark. */
bool st_openclaw_distrusts_by_text(strata *s, const struct st_memory_path *file);

#endif
