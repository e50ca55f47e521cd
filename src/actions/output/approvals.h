/* approvals.h - the questions by which Strata asks whether a task may run. These functions are pure. */
#ifndef ST_OUTPUT_APPROVALS_H
#define ST_OUTPUT_APPROVALS_H

#include <stdbool.h>

bool question_is_of_fresh_check(const char *question);
bool question_is_for_approval(const char *question);
/* Any answer makes its task ready, even "no". So a question for approval takes only a yes. */
bool question_takes_answer(const char *question, const char *answer);

#endif
