/* view_answer.h - see view_answer.c. */
#ifndef ST_VIEW_ANSWER_H
#define ST_VIEW_ANSWER_H

#include "api/files/list/worktree.h"

/* If this conflict is such a case, does what the chosen value says. It can be repeated. */
[[nodiscard]] int st_view_missing_settle(strata *s, const char *entity, const char *attribute,
                                         struct st_str chosen);

#endif
