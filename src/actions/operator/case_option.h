/* case_option.h - how `pending`, `resolve` and the option --case name a case of actions/pending/cases.h. */
#ifndef ST_ACTIONS_CASE_OPTION_H
#define ST_ACTIONS_CASE_OPTION_H

#include "actions/dispatch/action.h"

/* Lines of each text of a case in a list. `pending ID` shows all. */
#define CASE_LINES_LISTED 8

extern const struct param param_case;

/* `param_case` without the checksum of the values; see strata_pending_exact_id(). NULL: it is not
 * given. */
const char *case_id(struct action_call *call);

/* For an answer that came too late: says how the case was settled, if that is known. */
struct say_words case_gone_message(strata *s, const char *id);
#define CASE_GONE_HINT "nothing was changed; see: strata pending"

#endif
