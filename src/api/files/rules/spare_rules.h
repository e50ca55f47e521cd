/*
 * spare_rules.h - spare copies of the rules that keep files local, outside the state directory.
 *
 * A state directory may be replaced by an older copy, or by a new replica. The private files stay in the worktree,
 * so their rules must stay too. The main worktree keeps the spare copies in .git/info, and takes from them each
 * rule that its state lacks. A spare copy can thus only keep more files local.
 *
 * A linked worktree needs none, because its rules are outside the state directory. A CI job inherits no rules.
 */
#ifndef ST_SPARE_RULES_H
#define ST_SPARE_RULES_H

#include "api/files/list/worktree.h"
#include "api/internal/front_sharing.h"

#define ST_SPARE_IGNORE_RULES "strata-ignore-rules" /* see ignore_rules.c */

/* Without a spare copy, `out` stays empty. */
void st_spare_rules_read(const strata *s, const char *name, struct st_buf *out);
/* Needs the lock. A sandbox may protect .git, so a failure is no error. */
void st_spare_rules_write(strata *s, const char *name, struct st_str text);

/* Both need the lock. */
int st_spare_exceptions_restore(strata *s);
void st_spare_exceptions_save(strata *s);

/* Unless the list has this exception, adds it, and drops the entries that it covers. False: out of memory. */
bool st_exception_restore(struct st_file_list *list, const char *name);

#endif
