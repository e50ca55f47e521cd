/*
 * candidates.h - tracked directories and patterns: the rules by which files become tracked.
 *
 * A name comes from a folder on disk (scan.c) or from a record (news.c). Either way
 * it becomes an entry only if st_path_candidates_judge() finds a local rule for it. Functions that change
 * entries need the lock, and those that add some may move the others.
 */
#ifndef ST_CANDIDATES_H
#define ST_CANDIDATES_H

#include "api/files/list/worktree.h"

/* The directory of a rule or folder, with its slash; "" for the top of the worktree. */
struct st_pathname st_folder_of(const struct st_file_entry *e);

struct st_path_candidate {
    const char *path;    /* that of a directory ends with a slash */
    bool is_received;    /* it comes from a record */
    bool awaits_consent; /* it was declined before, perhaps for a private file that is away now */
    uint64_t unreceived_ms; /* since when it is lacking (unreceived.h); 0: it was not */
    size_t source;          /* for the caller */
    bool asks_git_always;   /* whether it is ignored, also if it is skipped for its type */
    bool is_special;        /* it is a symbolic link or the like */
    /* The verdict. */
    enum st_scope scope; /* the widest of the rules that take it; ST_SCOPE_NONE: none does */
    const char *rule;    /* that rule, or else the one that skips it */
    const char *skipped; /* why that rule does not take it; NULL */
    bool is_whole;       /* a rule with `--all` takes it */
    bool is_left_out; /* it stays, but its name may leave; needs `asks_git_always` to be certain */
    bool is_guess, holds_edits;   /* see st_file_verdict */
    struct st_file_verdict draft; /* of one rule, before Git is asked */
};

/* All zero: empty. */
struct st_path_candidates {
    struct st_path_candidate *list;
    size_t count, cap;
    struct st_arena arena;
    bool failed; /* out of memory; st_path_candidates_judge() reports it */
};

/* Copies the path. */
void st_path_candidates_add(struct st_path_candidates *all, struct st_path_candidate candidate);
void st_path_candidates_release(struct st_path_candidates *all);
/* Runs Git only for new names, and for all of them together. */
int st_path_candidates_judge(strata *s, struct st_path_candidates *all);
/* Whether this worktree has a judged file, or would receive it. */
bool st_path_candidate_is_tracked(strata *s, const struct st_path_candidate *file);
/* Adds the entry of a candidate that a rule takes. NULL: see the error. */
struct st_file_entry *st_path_candidate_track(strata *s, const struct st_path_candidate *candidate);

/* Whether a tracked directory has this path, and no nested repository or the like. */
bool st_path_is_in_directory(strata *s, const char *path);
/* Those of the wanted signs that a folder below the top has. It ends with a slash. */
unsigned st_foreign_signs(strata *s, struct st_str folder, unsigned wanted);
/* "nested repository" or the like, if each rule for this path skips it for such a folder; else NULL. */
const char *st_nested_reason(strata *s, const char *path);
/* Whether the file was shared with `--all` before its folder became such a one, is a client's own
 * (home_leaks.c), or is on hold as ignored (ignored_shared.c). Then it is neither recorded nor written, like the new files there. It keeps its entry, so its
 * edits can be merged later. */
bool st_entry_is_paused(strata *s, const struct st_file_entry *e);
/* Whether it stays here for a reason of its own. Of paused files, only the folder is named. */
bool st_entry_is_refused(const struct st_file_entry *e);

#endif
