/* operator_notices.h - tells an operator of something that has happened in the background, with a pending item. */
#ifndef ST_OPERATOR_NOTICES_H
#define ST_OPERATOR_NOTICES_H

#include "strata.h"

/* Each title is raised once in a workspace. `kind` is a word for programs. Call it outside a read.
 * If the write fails, the handle keeps its earlier error, and the caller's work goes on. */
void st_operator_notice(strata *s, const char *kind, const char *title, const char *advice);

/* Whether an item that only informs, and has been open since then, has closed by itself. */
bool st_notice_has_lapsed(strata *s, uint64_t since_ms);
/* Ends what such an item says about going without an answer. */
#define ST_NOTICE_LAPSES "This item closes by itself after three days."

#endif
