/* resolve_deletion.h - the part of `resolve` that answers a large removal from tracked files. */
#ifndef ST_ACTIONS_RESOLVE_DELETION_H
#define ST_ACTIONS_RESOLVE_DELETION_H

#include "actions/dispatch/action.h"

extern const struct param param_restore_deletion, param_accept_deletion;

/* Whether the call names such an item, or has one of those options. */
bool resolve_is_about_deletion(const struct action_call *call);
/* `has_other_options`: the call has some that are for conflicts. */
int resolve_deletion(struct action_call *call, bool has_other_options);
/* Adds their number to *count. */
int resolve_accept_unseen_removals(strata *s, size_t *count);
void resolve_say_deletion(struct action_call *call);

#endif
