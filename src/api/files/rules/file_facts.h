/*
 * file_facts.h - looks up what the verdict (file_verdict.h) asks about the names below one rule.
 *
 * Starting Git is slow, so it gets all names together. Until st_facts_ask_git(), no name counts as ignored,
 * and each that the verdict asks about is noted in `for_git`. Then the verdicts are given again.
 */
#ifndef ST_FILE_FACTS_H
#define ST_FILE_FACTS_H

#include "api/files/list/worktree.h"
#include "api/files/rules/claude_imports.h"
#include "api/internal/front_sharing.h"
#include "base/util/hash_map.h"

struct st_fact_finder {
    strata *s;
    const struct st_file_entry *rule;
    struct st_pathname folder; /* of the rule */
    const char *source;        /* see st_note_is_private(); NULL: the files are in `folder` */
    struct st_buf exceptions;  /* those that count for the rule, each with a NUL */
    struct st_buf for_git;     /* paths below the folder, each with a NUL */
    struct st_buf remembered;  /* see st_facts_remember() */
    struct st_map known;       /* by path; the scope is the group of facts */
    struct st_arena paths;
    struct st_claude_imports imports;
    bool has_asked_git;
};

void st_facts_begin(struct st_fact_finder *f, strata *s, const struct st_file_entry *rule);
/* Returns `code`, or an error if memory ran out. */
int st_facts_end(struct st_fact_finder *f, int code);
/* For st_file_question. */
unsigned st_facts_look_up(void *finder, struct st_str path, unsigned wanted);
/* *any: whether one of the paths is ignored. */
int st_facts_ask_git(struct st_fact_finder *f, bool *any);
/* Each save by rename makes the scan read the ignored names of its folder again. So that this needs no Git
 * command, a file keeps these facts until st_ignored_names_forget(). */
void st_facts_remember(struct st_fact_finder *f, const char *path);

/* The verdict on a note that is still in `source`, and whose text would be copied to `folder`. Both are DIR/
 * below the top. `facts` are those that the caller knows. If Git fails, yes. */
bool st_note_is_private(strata *s, const char *source, const char *folder, const char *note,
                        unsigned facts);

/* Git is asked again about the names that it has ignored. */
void st_ignored_names_forget(strata *s);

#endif
