/* ignore_rules.h - see ignore_rules.c. */
#ifndef ST_IGNORE_RULES_H
#define ST_IGNORE_RULES_H

#include "api/files/list/worktree.h"

/* The rules that this worktree has seen. It is written only if they change. */
struct st_pathname st_ignore_rules_file(const strata *s);
/* Sends this worktree's ignore rules, and adopts those of other replicas. */
[[nodiscard]] int st_ignore_rules_update(strata *s, bool *has_changed);
/* Makes the top .gitignore of a linked worktree count for the whole replica. Needs no lock. */
void st_ignore_rules_store_linked(strata *s);
/* Gives a preview the rules of its workspace. */
[[nodiscard]] int st_ignore_rules_copy(strata *from, strata *to);
/* As st_git_ignored_below(), by the adopted rules, and by the lines that a .gitignore here has lost.
 * `former` may be NULL. */
int st_kept_rules_match(strata *s, const char *folder, struct st_str paths, struct st_buf *adopted,
                        struct st_buf *former);
/* Visits the shared files that an adopted rule matches. */
int st_adopted_rules_each_shared(strata *s, st_track_remark_visit *visit, void *arg);
/* Removes all lines that a .gitignore here has lost. */
[[nodiscard]] int st_former_rules_remove(strata *s);
/* `name` is "!RULE", or a path below the top that a rule spells out. NULL: the rules that .gitignore has lost. */
[[nodiscard]] int st_kept_rule_remove(strata *s, const char *name, bool *is_removed);
/* Visits the adopted rules. Those of this worktree have no replica. */
int st_ignore_rules_each(strata *s, bool with_own, st_track_remark_visit *visit, void *arg);

#endif
